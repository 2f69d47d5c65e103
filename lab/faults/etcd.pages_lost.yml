says: |
  A power cut has zeroed all pages of the only etcd database that have the Deployment "doomed" or the claim "doomed", and the write-ahead
  log is lost. The ReplicaSet of that Deployment and the volume of that claim are on other pages.
nodes: [m1]
steps:
  - sh: |
      pad() { for n in 1 2 3; do kubectl -n default create configmap "pad-$1-$n" --from-literal="a=$(seq 2000)" >/dev/null; done; }
      kubectl -n default create deployment doomed --image registry.k8s.io/kuberevive/web:1 >/dev/null
      kubectl -n default create -f - >/dev/null <<END
      {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "kept"}, "spec": {"capacity": {"storage": "1Gi"},
       "accessModes": ["ReadWriteOnce"], "persistentVolumeReclaimPolicy": "Delete", "hostPath": {"path": "/tmp/kept"}}}
      {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "doomed"}, "spec": {"volumeName": "kept",
       "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}
      END
      kubectl -n default rollout status deployment doomed --timeout=120s >/dev/null
      timeout 90 sh -c 'until kubectl -n default get pvc doomed | grep -q Bound; do sleep 1; done'
      pad before
      kubectl -n default annotate replicaset,pod -l app=doomed later=yes >/dev/null
      kubectl annotate pv kept later=yes >/dev/null
      pad after
      sleep 2
      systemctl stop kubelet
      pkill -9 -x etcd
      sleep 1
      db=/var/lib/etcd/member/snap/db
      grep -abo -e /registry/deployments/default/doomed -e /registry/persistentvolumeclaims/default/doomed $db |
        awk -F: '{ print int($1 / 4096) }' | sort -u |
        while read -r page; do dd if=/dev/zero of=$db bs=4096 seek="$page" count=1 conv=notrunc status=none; done
      rm /var/lib/etcd/member/wal/*.wal
      sync
  - power: cut
  - power: "on"
