says: CoreDNS was deleted with its ConfigMap, and kube-proxy without it. The kubeadm of 1.20 creates both again.
profile: legacy
topology: 1+1
breaks:
  - {fault: addon.installed}
  - {fault: addon.coredns_uninstalled}
  - {fault: addon.proxy_deleted}
allow: [addon.missing]
canary: repair
finds:
  addon.missing: [m1]
steps:
  addon_restore: [m1]
prove:
  - {at: m1, sh: "kubectl -n kube-system get deployment/coredns configmap/coredns service/kube-dns daemonset/kube-proxy"}
  - {at: m1, sh: "kubectl -n kube-system get configmap kube-proxy -o yaml | grep -q 'maxPerCore: 0'"}
