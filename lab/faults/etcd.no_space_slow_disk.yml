says: |
  etcd.no_space on a disk so slow that a defragmentation takes longer than the liveness probe of etcd allows. The process is paused
  twice for 80 seconds while it writes its new database. (Only in a lab with `ballast --database 300`.)
nodes: [m1]
steps:
  - sh: |
      old=$(pgrep -x etcd)
      sed 's/--quota-backend-bytes=.*/--quota-backend-bytes=471859200/' /etc/kubernetes/manifests/etcd.yaml >/root/quota.yaml
      mv /root/quota.yaml /etc/kubernetes/manifests/etcd.yaml
      until new=$(pgrep -x etcd) && [ "$new" != "$old" ]; do sleep 1; done
      echo "$new" >/run/etcd-before
      cd /etc/kubernetes/pki/etcd
      head -c 1500000 /dev/urandom >/run/junk
      until "/proc/$new/root/usr/local/bin/etcdctl" --cacert ca.crt --cert server.crt --key server.key put /junk </run/junk 2>&1 |
          grep -q 'space exceeded'; do :; done
      cat >/run/slow-disk <<'END'
      size() { stat -c %s /var/lib/etcd/member/snap/db.tmp* 2>/dev/null; }
      pause() { kill -STOP "$(cat /run/etcd-before)"; sleep 80; kill -CONT "$(cat /run/etcd-before)"; }
      until size >/dev/null; do sleep 0.02; done
      pause
      until [ "$(size || echo 99999999)" -gt 50000000 ]; do sleep 0.02; done
      pause
      END
      systemd-run --quiet --collect sh /run/slow-disk
