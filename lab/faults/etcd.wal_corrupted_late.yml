says: |
  etcd runs as a systemd unit, and has logged more than 500 lines since the boot. Then its write-ahead log is corrupted: the reason why it
  does not start is at the end of a long journal.
nodes: [m2]
steps:
  - sh: |
      began=$(date +%s)
      is_long() { [ "$(journalctl -u etcd --since "@$began" -o cat | wc -l)" -gt 500 ]; }
      for _ in $(seq 30); do
          is_long && break
          systemctl reset-failed etcd
          systemctl restart etcd
          sleep 3
      done
      is_long || exit 1
      systemctl stop etcd
      wal=$(ls /var/lib/etcd/member/wal/*.wal | tail -n 1)
      printf 'these bytes were never written' | dd of="$wal" bs=1 seek=20000 conv=notrunc 2>/dev/null
      systemctl start --no-block etcd
  - sh: |
      for _ in $(seq 120); do
          journalctl -u etcd -n 100 -o cat | grep -qE 'level.{3,5}(fatal|panic)| C \| |panic: ' && exit 0
          sleep 1
      done
      exit 1
