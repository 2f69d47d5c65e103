says: >-
  A worker had lost all images with the database of containerd, and the run was killed when it had copied only the pause image. The next
  run copies the others of kube-system.
profile: current
topology: 1+1
breaks:
  - {fault: runtime.database_corrupted, at: [w1]}
interrupt:
  - {at: w1, when: "grep -q 'image .*/pause:' /var/lib/kuberevive/*/journal"}
half_done: true
meanwhile: # the application's image comes back as from a registry
  - {at: w1, when: "ctr -n k8s.io images ls -q | grep -q /kube-proxy:", sh: "ctr -n k8s.io images import /root/web.tar"}
allow: [runtime.database_corrupted]
finds:
  runtime.copy_unfinished: [w1]
  kubelet.down: [w1]
follows: [kubelet.pods_stuck, "node.*", "addon.*"]
steps:
  image_copy: [w1]
  kubelet_start: [w1]
prove:
  - {at: w1, sh: "ctr -n k8s.io images ls -q | grep -q /kube-proxy:"}
  - {at: m1, sh: "kubectl -n kube-system rollout status daemonset kube-proxy --timeout=90s"}
