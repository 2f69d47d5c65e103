says: >-
  Kubelets are healthy, and pods do not start: one control plane node has lost the audit policy that its API server is told to read, and
  the worker its network plugin and the resolver's file. What is missing comes from the other nodes.
profile: current
topology: 2+1
breaks:
  - {fault: apiserver.audit_policy_missing}
  - {fault: kubelet.network_plugin_missing}
  - {fault: kubelet.resolver_missing}
settle: 30 # then the kubelet has tried in vain
finds:
  kubelet.named_file_missing: [m2]
  kubelet.network_plugin_missing: [w1]
  kubelet.resolver_missing: [w1]
follows: [kubelet.pods_stuck, "apiserver.*", "controllers.*", "node.*", "addon.*"]
steps:
  named_file: [m2]
  network_plugin: [w1]
  kubelet_resolver: [w1]
also:
  kubelet_start: [m2, w1]
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
prove:
  - {at: m2, sh: "grep -q 'kind: Policy' /etc/kubernetes/audit/policy.yaml && grep -q audit-policy-file /etc/kubernetes/manifests/kube-apiserver.yaml"}
  - {at: w1, sh: "[ -x /opt/cni/bin/bridge ] && grep -qx 'resolvConf: /etc/resolv.conf' /var/lib/kubelet/config.yaml"}
