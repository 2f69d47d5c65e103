says: The address of the only master was replaced by hand in its own files. That is named as the one cause, and the move is finished.
profile: current
topology: 1+1
breaks:
  - {fault: host.address_half_changed}
settle: 45
allow: [host.addresses_move]
finds:
  host.address_changed: [m1]
follows: ["apiserver.*", "controllers.*", "node.*", "kubelet.*", "pki.*", "addon.*", "etcd.*"]
steps:
  address_move: [m1]
  address_follow: [w1]
  address_members: [m1]
  addon_follow: [m1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
prove:
  - at: m1
    sh: |
      set -e
      maps=$(kubectl --kubeconfig $ADMIN get configmaps -A -o yaml)
      members=$(curl -sf --cacert $ETCD_CA --cert $ETCD_CERT --key $ETCD_KEY https://127.0.0.1:2379/v3/cluster/member/list -d '{}')
      [ "$(echo "$maps" | grep -c '[.]11:6443')" -ge 3 ]
      ! echo "$maps$members" | grep '[.]111:'
