says: >-
  The disk of a database was mounted by hand. The cluster is healthy, but check-reboot says that the worker would not come back. With a line in
  fstab it would, and after a power cut it does.
profile: v1.31
topology: 1+1
next_boot:
  - faults: [host.database_on_own_disk]
    rc: 2
    finds: [boot.volume_lost]
    says:
      - '^w1: would not come back'
      - the volume pgdata \(/mnt/pgdata\) of store/db-0 is on /mnt/pgdata
      - of store/files-0 is on /mnt/pgdata
  - faults: [host.database_disk_in_fstab]
    rc: 0
    finds: []
    says: ['^w1: would come back']
rebooted: [w1]
