says: |
  Swap is still in /etc/fstab, but swap.target is masked, as Kubespray does it. Nothing is broken.
nodes: [m1]
steps:
  - sh: |
      printf '%s\n' '/old.img none swap sw 0 0' '/spare.img none swap noauto 0 0' >>/etc/fstab
      systemctl mask swap.target 2>/dev/null
