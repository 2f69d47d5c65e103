says: The cluster is almost ten years old, and its three CAs expire in twenty days.
nodes: [m1]
steps:
  - expire: [/etc/kubernetes/pki/ca.crt, /etc/kubernetes/pki/front-proxy-ca.crt, /etc/kubernetes/pki/etcd/ca.crt]
    left: 20
  - sh: |
      cd /etc/kubernetes
      ca=$(base64 -w 0 pki/ca.crt)
      [ "$1" != m1 ] || kubectl --kubeconfig admin.conf -n kube-public get configmap cluster-info -o json |
        sed "s|\(certificate-authority-data: \)[A-Za-z0-9+/=]*|\1$ca|" | kubectl --kubeconfig admin.conf replace -f -
      for conf in ./*.conf /root/.kube/config; do
        [ ! -e "$conf" ] || sed -i "s|certificate-authority-data: .*|certificate-authority-data: $ca|" "$conf"
      done
