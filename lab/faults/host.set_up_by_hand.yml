---
says: |
  br_netfilter and forwarding were turned on by hand when the node was installed, and a swap file was added to fstab later. All that
  shows after the next power cut. Needs a virtual machine.
nodes: [w1]
steps:
  - sh: |
      rm /etc/modules-load.d/k8s.conf /etc/sysctl.d/k8s.conf
      dd if=/dev/zero of=/swap.img bs=1M count=64 2>/dev/null
      chmod 600 /swap.img
      mkswap /swap.img >/dev/null
      echo '/swap.img none swap sw 0 0' >>/etc/fstab
      sync
  - power: cut
  - power: "on"
