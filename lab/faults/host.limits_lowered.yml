---
says: |
  A hardening role has turned on protectKernelDefaults without the values that the kubelet then demands, left root hardly any inotify
  instance, and limited the tasks of the kubelet. Its sysctl file is read last. Needs a virtual machine.
nodes: [w1]
steps:
  - sh: |
      printf '%s\n' 'fs.inotify.max_user_instances = 3' 'vm.overcommit_memory = 0' 'kernel.panic = 0' >/etc/sysctl.d/zz-tuning.conf
      echo 'protectKernelDefaults: true' >>/var/lib/kubelet/config.yaml
      mkdir -p /etc/systemd/system/kubelet.service.d
      printf '[Service]\nTasksMax=4\n' >/etc/systemd/system/kubelet.service.d/90-limits.conf
      systemctl stop kubelet
      systemctl daemon-reload
      sysctl -q -p /etc/sysctl.d/zz-tuning.conf
      systemctl restart containerd
      systemctl start kubelet
      sync
