says: |
  The node may swap: its kubelet has failSwapOn: False, as Kubespray writes it. Somebody has stopped the kubelet.
  Swap is not the cause.
nodes: [w1]
steps:
  - sh: |
      sed -i '/^failSwapOn:/d' /var/lib/kubelet/config.yaml
      echo 'failSwapOn: False' >>/var/lib/kubelet/config.yaml
      dd if=/dev/zero of=/swap.img bs=1M count=64 2>/dev/null
      chmod 600 /swap.img
      mkswap /swap.img >/dev/null
      echo '/swap.img none swap sw 0 0' >>/etc/fstab
      swapon -a
      systemctl stop kubelet.service
