says: |
  No fault: containerd has a base_runtime_spec and a mirror, as Kubespray sets it up. keepalived holds the address of the API server
  while its check script succeeds, and haproxy listens at port 8443. Their settings name files in other directories.
nodes: [m1]
steps:
  - fault: host.virtual_ip
  - install: /usr/sbin/haproxy
  - sh: |
      mirror=/etc/containerd/certs.d/mirror.invalid:5000 cri='plugins."io.containerd.grpc.v1.cri"'
      mkdir -p "$mirror" /opt/site/vrrp /etc/haproxy
      cp /etc/kubernetes/pki/front-proxy-ca.crt /opt/site/mirror.crt
      printf '%s\n' '[host."https://mirror.invalid:5000"]' 'ca = "/opt/site/mirror.crt"' >"$mirror/hosts.toml"
      ctr oci spec >/etc/containerd/cri-base.json
      printf '%s\n' "[$cri.registry]" 'config_path = "/etc/containerd/certs.d"' "[$cri.containerd.runtimes.runc]" \
          'runtime_type = "io.containerd.runc.v2"' 'base_runtime_spec = "/etc/containerd/cri-base.json"' >>/etc/containerd/config.toml

      printf '%s\n' global 'maxconn 500' 'listen api' 'bind 127.0.0.1:8443' 'mode tcp' "server $1 $2:6443" >/etc/haproxy/haproxy.cfg
      printf '%s\n' '[Service]' 'ExecStart=/usr/sbin/haproxy -db -f /etc/haproxy/haproxy.cfg' '[Install]' WantedBy=multi-user.target \
          >/usr/lib/systemd/system/haproxy.service
      systemctl -q enable --now haproxy

      printf '%s\n' '#!/bin/sh' '. /opt/site/check.env' 'pgrep -x "$BALANCER"' >/opt/site/check.sh
      chmod 755 /opt/site/check.sh
      echo BALANCER=haproxy >/opt/site/check.env
      printf '%s\n' 'vrrp_script balancer {' 'script "/opt/site/check.sh"' 'interval 5' 'fall 3' 'user root' '}' >/opt/site/vrrp/check.conf
      sed -i -e '1i include /opt/site/vrrp/*.conf' -e '/^state/a track_script {\nbalancer\n}' /etc/keepalived/keepalived.conf
      systemctl restart containerd keepalived
      timeout 60 sh -c "until ping -c 1 -W 1 ${2%.*}.100; do sleep 0.5; done"
      find /etc/containerd /etc/keepalived /etc/haproxy /opt/site -type f -exec sha256sum {} + >/root/settings.sha256
