says: |
  A worker's nftables firewall came back with the last reboot and knows nothing of the kubelet's port. The node is Ready, and kubectl logs
  fails.
nodes: [w1]
steps:
  - install: /usr/sbin/nft
  - sh: |
      printf '%s\n' 'table inet filter {' 'chain input {' 'type filter hook input priority 0; policy drop;' 'iif lo accept' \
          'ct state established,related accept' 'tcp dport 22 accept' '}' '}' >/etc/nftables.conf
      printf '%s\n' '[Service]' Type=oneshot RemainAfterExit=yes 'ExecStart=/usr/sbin/nft -f /etc/nftables.conf' \
          'ExecStop=/usr/sbin/nft delete table inet filter' '[Install]' WantedBy=multi-user.target >/etc/systemd/system/nftables.service
      systemctl -q enable --now nftables
