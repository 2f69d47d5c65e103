says: |
  After a renewal on one control plane node, its certificates were copied over those of the others, which were then rebooted. The etcd members
  refuse each other, because their certificates name another node.
nodes: [m2, m3]
steps:
  - at: peer
    sh: cd /etc/kubernetes/pki && tar -cf - apiserver.* etcd/server.* etcd/peer.* | base64 >/run/pki.tar
  - copy: {from: /run/pki.tar, to: /run/pki.tar}
  - sh: base64 -d /run/pki.tar | tar -C /etc/kubernetes/pki -xmf - && sync
  - power: reboot
