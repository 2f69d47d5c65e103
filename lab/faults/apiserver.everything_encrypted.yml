says: |
  No fault: from now on, all resources are encrypted at rest, and not only Secrets. (Only in a lab created with --encryption.)
nodes: [m1]
steps:
  - sh: |
      sed -i "s/- secrets$/- '*.*'/" /data/kubernetes/secrets.conf
      pkill -9 -x kube-apiserver
      sleep 2
      timeout 240 sh -c 'until kubectl get --raw /readyz >/dev/null 2>&1; do sleep 1; done'
      # The controller manager may have lost its lease meanwhile.
      kubectl create namespace encrypted >/dev/null
      timeout 180 sh -c 'until kubectl -n encrypted get serviceaccount default >/dev/null 2>&1; do sleep 1; done'
      grep -aA3 /registry/namespaces/encrypted /var/lib/etcd/member/wal/*.wal | grep -ac k8s:enc: >/dev/null
