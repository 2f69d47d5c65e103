says: |
  etcd.no_space on a disk so slow that a defragmentation takes longer than the liveness probe of etcd allows. The process is paused
  most of the time while it writes its new database. (Only in a lab with `ballast --database 300`.)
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
      defragments() { set -- /var/lib/etcd/member/snap/db.tmp*; [ -e "$1" ]; }
      until defragments; do sleep 0.05; done
      for _ in $(seq 32); do
          pkill -STOP -x etcd; sleep 5; kill -CONT "$(pgrep -x etcd)"; sleep 0.01
          defragments || exit 0
      done
      END
      systemd-run --quiet --collect sh /run/slow-disk
