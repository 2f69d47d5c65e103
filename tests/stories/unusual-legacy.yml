says: A healthy cluster with Docker whose kubelets were told cri-dockerd's socket, and the control plane's directory for certificates, is left as it is.
profile: legacy
topology: 1+1
kept: true
breaks:
  - {fault: incident.unusual_legacy}
prove:
  - {at: w1, sh: "tr '\\0' ' ' </proc/$(pgrep -x kubelet)/cmdline | grep -q cri-dockerd"}
  - {at: m1, sh: "[ -s /etc/kubernetes/pki/apiserver-kubelet-client.crt ] && [ ! -e /var/lib/kuberevive ]"}
