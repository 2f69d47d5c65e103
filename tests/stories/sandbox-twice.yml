says: >-
  After a power cut, containerd on the only worker has two sandboxes of one name, and exits. The older record is removed without consent,
  and the application starts from its image, which no registry and no other node has.
profile: v1.31
topology: 1+1
breaks:
  - {fault: runtime.sandbox_twice}
finds:
  runtime.database_corrupted: [w1]
evidence:
  runtime.database_corrupted: failed to reserve sandbox name
follows: ["node.*", "addon.*", runtime.down, kubelet.down]
steps:
  runtime_database: [w1]
  kubelet_start: [w1]
prove:
  - {at: w1, sh: "pgrep -x web && ! ls -d /var/lib/containerd/kuberevive-*"}
  - {at: w1, sh: "ls /var/lib/kuberevive/*/files/var/lib/containerd/io.containerd.metadata.v1.bolt/meta.db"}
  - {at: w1, sh: "! ctr -n k8s.io containers ls -q | grep -Fxf /root/first-sandbox"}
  - {at: w1, sh: "! grep -rFf /root/first-sandbox /var/lib/cni/networks"}
