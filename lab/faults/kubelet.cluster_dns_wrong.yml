---
says: |
  An update replaced the kubelets' settings, now with a DNS address that nobody has. CoreDNS is well, and the pods that
  started since resolve nothing.
nodes: [m1, w1]
steps:
  - sh: |
      sed -i "/^clusterDNS:/{n;s/.*/- ${2%.*}.53/}" /var/lib/kubelet/config.yaml
      systemctl restart kubelet
      sleep 10
  - sh: |
      [ "$1" != m1 ] || kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop delete pods --all --grace-period=1
