---
says: |
  A unit that empties /srv/data ran once at its installation, and is disabled. The directory has had data since.
nodes: [m1]
steps:
  - sh: |
      printf '#!/bin/sh\nmkdir -p /srv/data\nfind /srv/data -mindepth 1 -delete\n' >/usr/local/sbin/prepare-data
      chmod 755 /usr/local/sbin/prepare-data
      printf '%s\n' '[Unit]' Before=kubelet.service '[Service]' Type=oneshot RemainAfterExit=yes ExecStart=/usr/local/sbin/prepare-data \
        '[Install]' WantedBy=multi-user.target >/etc/systemd/system/prepare-data.service
      systemctl daemon-reload
      systemctl start prepare-data
      seq 99999 >/srv/data/orders.db
      sync
