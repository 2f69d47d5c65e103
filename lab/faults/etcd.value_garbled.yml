says: |
  As etcd.pages_lost. Besides, a page in the middle of the large ConfigMap "garbled" has other bytes, as after a write that the disk
  has lost. The volume "spare" has no claim.
nodes: [m1]
steps:
  - sh: |
      seq -f 'key%g=value' 2000 | kubectl -n default create configmap garbled --from-env-file=/dev/stdin >/dev/null
      kubectl create -f - >/dev/null <<END
      {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "spare"}, "spec": {"capacity": {"storage": "1Mi"},
       "accessModes": ["ReadWriteOnce"], "persistentVolumeReclaimPolicy": "Delete", "hostPath": {"path": "/tmp/spare"}}}
      END
      for n in 1 2 3 4; do kubectl -n default create configmap "apart-$n" --from-literal="a=$(seq 2000)" >/dev/null; done
  - fault: etcd.pages_lost
  - sh: |
      db=/var/lib/etcd/member/snap/db
      # A free page may have an earlier copy, whose further pages belong to other objects by now.
      grep -abo /registry/configmaps/default/garbled $db | cut -d: -f1 | while read -r at; do
          dd if=$db bs=1 skip=$((at + 9)) count=16384 status=none | grep -aq /registry/ ||
              dd if=/dev/urandom of=$db bs=4096 seek=$((at / 4096 + 2)) count=1 conv=notrunc status=none
      done
      sync
