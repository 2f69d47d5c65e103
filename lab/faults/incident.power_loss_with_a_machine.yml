---
says: |
  The power loss of incident.power_loss, with a worker that has a kernel of its own. Its swap is real, the battery of its hardware
  clock is dead, and it loses its power while it writes, so its boot replays the journal. Needs w1 as a virtual machine.
nodes: [all]
steps:
  # Before the cut: this machine would replay the journal if it mounted the worker's disk afterwards.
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
      sync
      systemd-run -q sh -c 'while date >>/var/log/application.log; do sleep 0.2; done'
  - power: battery
    nodes: [w1]
  - power: cut
  - fault: pki.certs_expired
    nodes: [m1, m2, m3]
  - fault: pki.admin_kubeconfig_stale
    nodes: [m1]
  - fault: kubelet.client_cert_expired
    nodes: [m1, m2, m3]
  - fault: etcd.member_data_lost
    nodes: [m2]
  - fault: host.disk_full
    nodes: [m2]
  - power: "on"
