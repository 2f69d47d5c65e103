says: CoreDNS and kube-proxy were deleted. kubeadm creates both again, and their settings are kept.
profile: current
topology: 1+0
breaks:
  - {fault: addon.coredns_deleted}
  - {fault: addon.proxy_deleted}
allow: [addon.missing]
canary: repair
finds:
  addon.missing: [m1]
steps:
  addon_restore: [m1]
prove:
  - {at: m1, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get configmap coredns -o yaml | grep -q 'cache 31'"}
  - {at: m1, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get configmap kube-proxy -o yaml | grep -q 'maxPerCore: 0'"}
everyday: false # only in make test-all: the step has tests of its own in three shells
