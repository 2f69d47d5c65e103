like: lost-only-master
says: The only master is lost. A machine with noexec and only the packages gets all settings of containerd, keepalived and haproxy back.
settings: {}
backup: [host.settings_spread, host.noexec]
breaks:
  - {fault: host.reinstalled}
  - {fault: host.package_defaults}
  - {fault: host.noexec}
finds:
  kubelet.node_reset: [m1]
  runtime.config_empty: [m1]
shows: ["restored [^ ]*kuberevive-[0-9a-f]{12}-"]
prove:
  - {at: m1, sh: "sha256sum -c /root/settings.sha256"}
  - {at: m1, sh: "ip -o addr | grep -q '[.]100/'"}
  - {at: m1, sh: "kubectl --kubeconfig /etc/kubernetes/admin.conf -s https://127.0.0.1:8443 --tls-server-name kubernetes get --raw /readyz"}
  - {at: m1, sh: "grep -q ' /var/lib/etcd .*noexec' /proc/mounts && ! ls -a /run /usr/local/lib /opt | grep kuberevive-bin"}
