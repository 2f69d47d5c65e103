says: The defragmentation takes longer than the liveness probe of etcd allows, and the kubelet does not kill it.
like: etcd-no-space
profile: v1.34
topology: 1+0
database: 300
breaks:
  - {fault: etcd.no_space_slow_disk}
shows: ['defragmentation of etcd: \d+ MiB of \d+ MiB \(\d+ %\)']
prove:
  - {at: m1, sh: '[ "$(pgrep -x etcd)" = "$(cat /run/etcd-before)" ]'}
  - {at: m1, sh: "[ $(stat -c %s /var/lib/etcd/member/snap/db) -lt 400000000 ]"}
traceless: false
also:
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
