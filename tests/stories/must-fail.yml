says: Claims that a healthy cluster has a full disk. It fails, or nothing here proves anything.
profile: v1.31
topology: 1+0
must_fail: true
finds: {host.disk_full: [m1]}
everyday: true
