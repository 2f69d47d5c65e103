says: |
  A control plane node got another host name. The operator deleted its Node object, so that the new name would register, but the
  kubelet's certificate is only valid for the old one.
nodes: [m1]
steps:
  - sh: |
      hostname control-a
      echo control-a >/etc/hostname
      systemctl restart kubelet
      sleep 70 # the kubelet starts the static pods anew under the new name
      for _ in $(seq 30); do
          ! kubectl delete node "$1" >/dev/null || exit 0
          sleep 4
      done
      exit 1
