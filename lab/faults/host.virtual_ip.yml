says: |
  Nothing is broken: the name of the API server leads to a virtual IP that keepalived moves between the control plane nodes.
nodes: [m1, m2, m3]
steps:
  - install: /usr/sbin/keepalived
  - sh: |
      mkdir -p /etc/keepalived
      printf '%s\n' 'vrrp_instance api {' 'state BACKUP' 'interface eth0' 'virtual_router_id 51' "priority $((110 - ${1#m}))" \
          'virtual_ipaddress {' "${2%.*}.100" '}' '}' >/etc/keepalived/keepalived.conf
      printf '%s\n' '[Service]' 'ExecStart=/usr/sbin/keepalived --dont-fork --vrrp' '[Install]' WantedBy=multi-user.target \
          >/etc/systemd/system/keepalived.service
      systemctl -q enable --now keepalived
      timeout 30 sh -c "until ping -c 1 -W 1 ${2%.*}.100; do sleep 0.5; done"
  - nodes: [all]
    sh: |
      hosts=$(sed "s/^${2%.*}\.10 /${2%.*}.100 /" /etc/hosts)
      echo "$hosts" >/etc/hosts
      systemctl restart kubelet
