says: >-
  After a power cut, the disk of a database is missing, and its worker's kubelet is off. The volumes and their pods are named, and the
  kubelet is neither started nor enabled.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.volume_unmounted}
settle: 45 # then the worker is not Ready
finds:
  host.volume_unmounted: [w1]
  host.mount_missing: [w1]
  host.service_disabled: [w1]
follows: ["kubelet.down", "node.*", "addon.*"]
leaves:
  host.volume_unmounted: [w1]
  host.mount_missing: [w1]
  host.service_disabled: [w1]
refuses:
  kubelet.down: the volume pgdata (/mnt/pgdata) of store/db-0 is on /mnt/pgdata, which is not mounted
  host.service_disabled: of store/files-0 is on /mnt/pgdata
ends: refused
prove:
  - {at: w1, sh: '[ -z "$(ls -A /mnt/pgdata)" ] && ! systemctl -q is-active kubelet && ! systemctl -q is-enabled kubelet'}
