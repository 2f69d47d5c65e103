says: The certificate directory of a running etcd member was replaced by a copy, and the member still has the deleted one. It is restarted.
profile: v1.31
breaks:
  - {fault: pki.directory_swapped}
finds: {host.file_outdated: [m2]}
evidence:
  host.file_outdated: "no such file or directory"
follows: ["etcd.*", "apiserver.*"]
steps:
  etcd_restart: [m2]
undo: false # a restart leaves nothing to undo
prove:
  - {at: m2, sh: "[ -s /proc/$(pgrep -xo etcd)/root/etc/kubernetes/pki/etcd/server.crt ]"}
