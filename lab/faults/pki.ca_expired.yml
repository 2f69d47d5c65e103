says: The cluster is ten years old. Its three CAs have expired, and then its nodes were rebooted.
nodes: [m1, w1]
steps:
  - expire: [/etc/kubernetes/pki/ca.crt, /etc/kubernetes/pki/front-proxy-ca.crt, /etc/kubernetes/pki/etcd/ca.crt]
  - sh: |
      cd /etc/kubernetes
      for conf in ./*.conf /root/.kube/config; do
        [ ! -e "$conf" ] || sed -i "s|certificate-authority-data: .*|certificate-authority-data: $(base64 -w 0 pki/ca.crt)|" "$conf"
      done
      sync
  - power: reboot
