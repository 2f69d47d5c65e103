says: |
  The machine was installed again. It has its name, its address and its packages, and nothing of the cluster: no keys, manifests or
  data, and none of the units and settings that an installer has written.
nodes: [m1, m2, m3]
steps:
  - sh: |
      own='etcd etcd-events kube-apiserver kube-controller-manager kube-scheduler kube-proxy kube-lb'
      [ ! -e /etc/systemd/system/kubelet.service ] || own="$own kubelet"
      for unit in kubelet $own; do systemctl -q disable "$unit" 2>/dev/null || :; done
      for unit in $own; do rm -rf "/etc/systemd/system/$unit.service" "/etc/systemd/system/$unit.service.d"; done
      sync
  - power: cut
  - sh: |
      rm -rf /etc/kubernetes /etc/etcd /etc/etcd.env /etc/ssl/etcd /etc/kube-lb/conf /etc/nginx /root/.kube /var/lib/kube-proxy
      rm -rf /var/lib/kubelet /var/lib/kuberevive /var/lib/etcd/* /var/log/pods /var/log/containers
      rm -rf /etc/containerd /etc/keepalived /etc/haproxy /etc/etcd-events.env /var/lib/etcd-events /opt/site
  - power: "on"
