says: |
  The only control plane node is known by its address, and got a new one. The operator has replaced it in the text files of that node:
  certificates, the list of etcd's members, the workers and the ConfigMaps have the old one. Played backwards: m1 keeps its address,
  and the "old" one ends with .111.
nodes: [m1]
steps:
  - sh: |
      cd /etc/kubernetes
      export KUBECONFIG=$PWD/admin.conf
      old=${2%.*}.111 endpoint=$(sed -n 's|.*server: https://\(.*\):.*|\1|p' admin.conf)
      for map in kube-system/kube-proxy kube-public/cluster-info kube-system/kubeadm-config; do
        kubectl get configmap -o yaml -n "${map%/*}" "${map#*/}" | sed "s|$endpoint:|$old:|" | kubectl replace -f -
      done
      etcd() { curl -sf --cacert $ETCD_CA --cert $ETCD_CERT --key $ETCD_KEY "https://127.0.0.1:2379/v3/cluster/member/$1" -d "$2"; }
      id=$(etcd list '{}' | sed 's/.*"ID":"\([0-9]*\)".*/\1/')
      etcd update "{\"ID\":\"$id\",\"peerURLs\":[\"https://$old:2380\"]}"
      for file in pki/apiserver.crt pki/etcd/server.crt pki/etcd/peer.crt; do
        openssl x509 -in $file -noout -ext subjectAltName |
          sed "1d; s/IP Address/IP/g; s/IP:$2\b/IP:$old/; s/^ */subjectAltName=/" >/root/ext
        openssl x509 -in $file -x509toreq -key ${file%.crt}.key -copy_extensions copy |
          openssl x509 -req -copy_extensions copy -CA ${file%/*}/ca.crt -CAkey ${file%/*}/ca.key -days 360 -extfile /root/ext \
            -set_serial "0x$(openssl rand -hex 7)" -out /root/edit
        mv /root/edit $file
      done
      rm /root/ext
      sed -i "s|server: .*|server: https://$2:6443|" ./*.conf /root/.kube/config
      sync
  - sh: 'sed -i "s|server: .*|server: https://${2%.*}.111:6443|" /etc/kubernetes/kubelet.conf && sync'
    nodes: [w1]
  - power: reboot
