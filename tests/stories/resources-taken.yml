---
says: >-
  A hanging scheduler that nobody owns and a unit of the site hold two ports of the control plane, and an empty directory lies in the place
  of containerd's socket. Each holder is named, and removed with its consent.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.resources_taken}
settle: 40
allow: [host.remove_leftover, host.stop_unit=handbook.service]
finds:
  host.resource_taken: [m1, w1]
follows: ["controllers.*", "node.*", "addon.*", runtime.down, kubelet.down, kubelet.pods_stuck, host.service_disabled]
steps:
  holder_remove: [m1, w1]
also:
  runtime_start: [w1]
  service_start: [w1]
  kubelet_start: [w1]
  controller_backoff_reset: [m1]
  kubelet_backoff_reset: [m1]
prove:
  - {at: m1, sh: "! systemctl is-enabled handbook.service && ! pgrep -f '^/root/kube-scheduler'"}
  - {at: w1, sh: "[ -S /run/containerd/containerd.sock ] && ls -d /var/lib/kuberevive/*/files/run/containerd/containerd.sock.leftover/"}
# No undo brings these findings back: the components now have their ports and their socket.
undo: false
