says: |
  The key pair for service accounts was replaced on some control plane nodes, all with the same one, and they were restarted. Their API
  servers reject the tokens that the others sign, and the others reject those that the pods of these nodes have got since.
nodes: [m3]
steps:
  - sh: |
      cd /etc/kubernetes/pki
      sleep 3 # tokens and keys have times in seconds
      printf '%s\n' asn1=SEQUENCE:key '[key]' version=INTEGER:1 "secret=FORMAT:HEX,OCTETSTRING:$(sha256sum <ca.crt | cut -c1-64)" \
        curve=EXPLICIT:0,OID:prime256v1 | openssl asn1parse -genconf /dev/stdin -noout -out /run/key
      openssl ec -inform DER -in /run/key -out sa.key 2>/dev/null
      openssl pkey -in sa.key -pubout -out sa.pub
      rm /run/key
      old=$(pgrep -x kube-apiserver)
      pkill -TERM -x 'kube-apiserver|kube-controller'
      tries=0
      until new=$(pgrep -x kube-apiserver) && [ "$new" != "$old" ] &&
          [ "$(kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$2:6443" get --raw /readyz 2>/dev/null)" = ok ]; do
          tries=$((tries + 1))
          [ "$tries" -lt 150 ] || { echo "kube-apiserver did not come back" >&2; exit 1; }
          sleep 1
      done
      systemctl restart kubelet
