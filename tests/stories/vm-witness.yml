---
says: >-
  On a worker with its own kernel, AppArmor keeps runc from starting pods, two mounts hang, and I/O errors have made a file system
  read-only. Each cause is named with the kernel's line, the inspection does not hang, and nothing is changed.
profile: v1.31
topology: 1+1
vm: [w1]
breaks:
  - {fault: host.runc_confined}
  - {fault: host.disk_errors}
  - {fault: host.mounts_hang}
settle: 60
finds:
  host.access_denied: [w1]
  host.mount_hangs: [w1]
  host.readonly_root: [w1]
evidence:
  host.access_denied: 'profile="runc"'
  host.readonly_root: Remounting filesystem read-only
follows: [host.filesystem_corrupted, kubelet.pods_stuck, "node.*", "addon.*"]
ends: refused
prove:
  - {at: w1, sh: 'grep -qx "runc (enforce)" /sys/kernel/security/apparmor/profiles'}
