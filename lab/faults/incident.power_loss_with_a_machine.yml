---
says: |
  The power loss of incident.power_loss, with one control plane node, and a worker with a kernel of its own that has all faults of hosts.
  The worker boots with a journal to replay, a full disk, real swap, a disabled kubelet and a dead battery. Needs w1 as a virtual machine.
nodes: [all]
steps:
  # Before the cut: the lab's host would replay the journal if it mounted the worker's disk afterwards.
  - fault: host.service_disabled
    nodes: [w1]
  - expire: kubelet
    nodes: [w1]
  - nodes: [w1]
    sh: |
      dd if=/dev/zero of=/swap.img bs=1M count=64 2>/dev/null
      chmod 600 /swap.img
      mkswap /swap.img >/dev/null
      echo '/swap.img none swap sw 0 0' >>/etc/fstab
  - fault: host.disk_full
    nodes: [w1]
  - sh: sync
    nodes: [w1]
  - power: battery
    nodes: [w1]
  - power: cut
  - fault: pki.certs_expired
    nodes: [m1]
  - fault: pki.admin_kubeconfig_stale
    nodes: [m1]
  - fault: kubelet.client_cert_expired
    nodes: [m1]
  - power: "on"
