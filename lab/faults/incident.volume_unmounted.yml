says: |
  After a long power cut, the certificates of the control plane have expired, and the disk of a database's local volume does not come up
  (nofail). The worker's kubelet runs, and would start the database as soon as an API server answers.
nodes: [all]
steps:
  - fault: host.database_on_own_disk
    nodes: [w1]
  - nodes: [w1]
    sh: |
      echo 'UUID=6d1c0f0e-51a7-4c57-9d55-0b6c5f3e7a11 /mnt/pgdata ext4 nofail,x-systemd.device-timeout=1s 0 2' >>/etc/fstab
      sync
  - power: cut
  - fault: pki.certs_expired
    nodes: [m1]
  - power: "on"
