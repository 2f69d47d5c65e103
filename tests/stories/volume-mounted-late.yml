says: >-
  A database has started on the empty directory, and its disk was mounted over that afterwards. This is reported, and neither copy is changed.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.volume_mounted_late}
finds:
  host.volume_on_wrong_disk: [w1]
leaves:
  host.volume_on_wrong_disk: [w1]
ends: refused
prove:
  - {at: w1, sh: '[ "$(wc -l </mnt/pgdata/orders)" = 30 ]'}
  - {at: m1, sh: '[ "$(kubectl -n store exec db-0 -- /bin/sh -c "cat /data/orders")" = 31 ]'}
