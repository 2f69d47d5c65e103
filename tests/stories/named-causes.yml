says: >-
  Three things are wrong on three nodes. Two are repaired: kubelet's state file without content, and with consent a deleted Node. What nobody
  but a person may decide is named and left: an expired copy of admin.conf in a colleague's home.
profile: current
breaks:
  - {fault: pki.user_kubeconfig_expired, at: [m1]}
  - {fault: kubelet.dra_state_zeroed, at: [m2]}
  - {fault: kubelet.node_object_deleted, at: [w1]}
allow: [node.register]
finds:
  pki.user_kubeconfig_stale: [m1]
  kubelet.checkpoint_broken: [m2]
  node.object_missing: [w1]
follows: [kubelet.down, etcd.member_unreachable, "apiserver.*", "controllers.*", node.not_ready]
steps:
  kubelet_checkpoint: [m2]
  kubelet_start: [m2]
  node_register: [w1]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
leaves:
  pki.user_kubeconfig_stale: [m1]
refuses:
  pki.user_kubeconfig_stale: needs consent
prove:
  - {at: m1, sh: "! openssl verify -CAfile /etc/kubernetes/pki/ca.crt /home/colleague/.kube/config && [ ! -e /var/lib/kuberevive ]"}
  - {at: m2, sh: "[ ! -s /var/lib/kubelet/dra_manager_state ] || ! tr -d '\\0' </var/lib/kubelet/dra_manager_state | head -c 1 | wc -c | grep -qx 0"}
