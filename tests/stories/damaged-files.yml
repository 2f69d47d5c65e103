says: >-
  After a power loss, keys that all control plane nodes share are empty or cut off on one of two, so that etcd has no quorum, and so are
  its kubelet's flags, and the unit of the worker's kubelet. All come back from the other nodes.
profile: current
topology: 2+1
breaks:
  - {fault: pki.shared_keys_damaged}
  - {fault: host.unit_damaged}
  - {fault: kubelet.flags_cut}
finds:
  pki.shared_key_damaged: [m2]
  pki.ca_missing: [m2]
  host.unit_damaged: [w1]
  kubelet.config_missing: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", "addon.*", "kubelet.*", host.service_disabled, etcd.member_unreachable]
steps:
  keys_restore: [m2]
  unit_restore: [w1]
  kubelet_flags_file: [m2]
  kubelet_start: [m2]
# The kubelet restarts an etcd that fails its probes, sooner or later than the run.
also:
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
  kubelet_start: [m2, w1]
  service_start: [m2, w1]
  etcd_restart: [m1, m2]
prove:
  - at: m2
    sh: |
      began=$(ps -o lstart= -p "$(pgrep -x etcd)")
      [ -n "$began" ] && [ "$(date -d "$began" +%s)" -ge "$(stat -c %Y /etc/kubernetes/pki/etcd/ca.crt)" ]
  - {at: m2, sh: "pgrep -af bin/kubelet | grep -q -e --node-ip=$(hostname -i)"}
traceless: true
