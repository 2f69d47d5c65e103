says: |
  The package kubeadm was removed, and with it the drop-in that gives the kubelet its flags. Then the kubelet was restarted.
nodes: [w1]
steps:
  - sh: |
      rm /usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf
      systemctl daemon-reload
      systemctl restart kubelet
