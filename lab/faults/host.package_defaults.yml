says: |
  The packages of containerd and haproxy were just installed, and have started both with their own settings.
nodes: [m1]
steps:
  - sh: |
      mkdir -p /etc/containerd /etc/haproxy
      echo 'disabled_plugins = ["cri"]' >/etc/containerd/config.toml
      printf '%s\n' global 'maxconn 500' 'frontend main' 'bind 127.0.0.1:5000' >/etc/haproxy/haproxy.cfg
      systemctl restart containerd haproxy
