says: |
  etcd.no_space at its real size: the history of one key fills the default quota of 2 GiB.
nodes: [m1]
steps:
  - fault: etcd.snapshots_frequent
  - sh: |
      PATH=/proc/$(pgrep -x etcd)/root/usr/local/bin:$PATH
      cd /etc/kubernetes/pki/etcd
      head -c 1500000 /dev/urandom >/run/junk
      for _ in 1 2 3; do
          until etcdctl --cacert ca.crt --cert server.crt --key server.key put /junk </run/junk 2>&1 | grep -q 'space exceeded'; do :; done &
      done
      wait
      [ "$(stat -c %s /var/lib/etcd/member/snap/db)" -gt 2000000000 ]
