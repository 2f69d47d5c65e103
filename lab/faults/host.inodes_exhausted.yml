says: |
  A mail queue is never read: the messages of a cron job in /var/spool/postfix/maildrop use all inodes. df shows free space, but
  every new file fails with "No space left on device".
nodes: [w1]
steps:
  - sh: |
      # The kubelet would delete the application's image, and the lab has no registry. Only containerd 2 can pin an image.
      ctr -n k8s.io images label registry.k8s.io/kuberevive/web:1 io.cri-containerd.pinned=pinned >/dev/null 2>&1 || true
      mkdir -p /var/spool/postfix/maildrop
      cd /var/spool/postfix/maildrop || exit 1
      free=$(df -Pi / | awk 'NR == 2 { print $4 }')
      awk -v n="$free" 'BEGIN { for (i = 0; i < n + 100; i++) print "M" i }' | xargs -n 5000 touch 2>/dev/null || true
      [ "$(df -Pi / | awk 'NR == 2 { print $4 }')" -lt 10 ] || { echo "inodes are left" >&2; exit 1; }
