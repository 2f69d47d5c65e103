says: |
  Nothing was renewed for eleven months: all certificates that kubeadm created on the control plane nodes and in their kubeconfigs
  expire in twenty days. The cluster is running, and the machines were restarted with these certificates.
nodes: [m1, m2, m3]
steps:
  - expire: control-plane
    left: 20
  - power: reboot
  - sh: |
      [ -e "$ADMIN" ] || exit 0 # an etcd host
      for i in $(seq 180); do
          kubectl --kubeconfig "$ADMIN" --server "https://$2:6443" get --raw /readyz 2>/dev/null && exit 0
          sleep 1
      done
      exit 1
