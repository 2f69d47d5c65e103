says: |
  Nothing approves the requests of kubelets for their serving certificates. Each kubelet asks again every quarter of an hour, and a
  request stays for a day: with 200 nodes, that is a list of 32 MB. Here, 1,200 padded requests of one node stand for 20,000.
nodes: [w1]
steps:
  - at: peer
    sh: |
      export KUBECONFIG=/etc/kubernetes/admin.conf
      request=$(openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout /dev/null \
          -subj "/O=system:nodes/CN=system:node:$1" -addext "subjectAltName=DNS:$1,IP:$2" 2>/dev/null | base64 -w0)
      pad=$(head -c 19000 /dev/urandom | base64 -w0)
      for i in $(seq 1200); do
          printf '{"apiVersion":"certificates.k8s.io/v1","kind":"CertificateSigningRequest",
              "metadata":{"name":"csr-old-%s","annotations":{"pad":"%s"}},"spec":{"request":"%s",
              "signerName":"kubernetes.io/kubelet-serving","usages":["digital signature","server auth"]}}\n' "$i" "$pad" "$request"
      done | kubectl create --validate=false --as "system:node:$1" --as-group system:nodes --as-group system:authenticated -f - >/dev/null
      sleep 10 # the kubelet's own request must be newer than these
  - sh: |
      sed -i '/^serverTLSBootstrap:/d' /var/lib/kubelet/config.yaml
      echo 'serverTLSBootstrap: true' >>/var/lib/kubelet/config.yaml
      systemctl restart kubelet
