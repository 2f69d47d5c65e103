says: |
  No fault: the machine is hardened. No program can be run from the disk of etcd, from the run directory or from /run.
nodes: [m1]
steps:
  - sh: |
      for dir in /var/lib/etcd /var/lib/kuberevive; do
          mkdir -p -m 700 "$dir"
          mount --bind "$dir" "$dir"
          mount -o remount,bind,noexec "$dir"
      done
      mount -o remount,bind,noexec /run
