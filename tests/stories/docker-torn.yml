says: >-
  After a power loss, Docker starts on neither node: its database of networks is corrupted on both, and that of its containerd on
  one. Only these are moved away, so that Docker keeps its images.
profile: legacy
topology: 1+1
breaks:
  - {fault: runtime.docker_database_corrupted}
finds:
  runtime.database_corrupted: [m1, w1]
follows: ["apiserver.*", "controllers.*", "node.*", "addon.*", runtime.down, "kubelet.*", etcd.member_unreachable, etcd.quorum_lost]
steps:
  runtime_database: [m1, w1]
  kubelet_start: [m1, w1]
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
prove:
  - {at: m1, sh: "ls /var/lib/containerd/kuberevive-*/io.containerd.metadata.v1.bolt/meta.db /var/lib/docker/kuberevive-*/network"}
  - {at: w1, sh: "ls /var/lib/docker/kuberevive-*/network/files/local-kv.db && ! ls -d /var/lib/containerd/kuberevive-*"}
