says: |
  The package kubeadm was removed, and with it the drop-in that gives the kubelet its flags. The kubelet keeps running.
nodes: [m1]
steps:
  - sh: rm /usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf && systemctl daemon-reload
