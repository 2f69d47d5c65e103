says: |
  A hardening role has limited the open files of containerd, and the pods of this node have used them up. The running pods go on, and no
  further one starts. Only the soft limit is lowered, because a node of the lab may not raise a hard one.
nodes: [w1]
steps:
  - sh: |
      pid=$(systemctl show -p MainPID --value containerd)
      limit=$(($(ls "/proc/$pid/fd" | wc -l) + 5)):$(awk '/^Max open files/ { print $5 }' "/proc/$pid/limits")
      mkdir -p /etc/systemd/system/containerd.service.d
      printf '[Service]\nLimitNOFILE=%s\n' "$limit" >/etc/systemd/system/containerd.service.d/90-hardening.conf
      systemctl daemon-reload
      prlimit --pid "$pid" "--nofile=$limit"
  - at: peer
    sh: |
      kubectl --kubeconfig $ADMIN -n default create deployment orders --image registry.k8s.io/kuberevive/web:1 --replicas 2
      kubectl --kubeconfig $ADMIN -n default create deployment billing --image registry.k8s.io/kuberevive/web:1
