says: |
  After a power cut the disk returns other bytes than were written to it: etcd finds a wrong checksum in its write-ahead log, and ends
  as soon as it is started.
nodes: [m2]
steps:
  - power: cut
  - sh: |
      wal=$(ls /var/lib/etcd/member/wal/*.wal | tail -n 1)
      printf 'these bytes were never written' | dd of="$wal" bs=1 seek=20000 conv=notrunc 2>/dev/null
  - power: "on"
  - sh: |
      for _ in $(seq 120); do
          grep -qsE 'level.{3,5}(fatal|panic)| C \| |panic: ' /var/log/pods/kube-system_etcd-*/etcd/*.log && exit 0
          sleep 1
      done
      exit 1
