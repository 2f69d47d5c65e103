says: >-
  The power of the whole cluster went, and two of three etcd disks came back empty. A joined member that is empty would be filled by
  the survivor and make a quorum with it, without what only the two had committed: none of them is started, and nothing is replaced.
profile: v1.31
breaks:
  - {fault: incident.two_disks_lost}
finds:
  etcd.member_data_lost: [m2, m3]
  host.service_disabled: [m1, m2, m3]
follows: ["apiserver.*", "controllers.*", "node.*", kubelet.down, etcd.quorum_lost, etcd.start_unsafe, etcd.member_unreachable]
steps:
  etcd_hold: [m2, m3]
  service_start: [m1, m2, m3]
  kubelet_start: [m1, m2, m3]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
refuses:
  etcd.quorum_lost: etcd has lost its quorum
  etcd.member_data_lost: the other etcd members have no quorum
shows: ['Continue with the etcd data of m1 alone: revision \d+, written', "Loses: - changes that only the other members had stored"]
prove:
  - {at: m2, sh: "! pgrep -x etcd && [ ! -e /var/lib/etcd/member ] && [ -e /etc/kubernetes/kuberevive-held/etcd.yaml ]"}
  - {at: m3, sh: "! pgrep -x etcd && [ ! -e /var/lib/etcd/member ] && [ -e /etc/kubernetes/kuberevive-held/etcd.yaml ]"}
  # What the survivor had is there, and alone it serves nobody.
  - at: m1
    sh: |
      # The run does not wait for it, because it cannot change the result.
      for _ in $(seq 90); do pgrep -x etcd && break; sleep 1; done
      pgrep -x etcd && ls -l /var/lib/etcd/member/wal/*.wal /var/lib/etcd/member/snap/db || exit 1
      for key in namespaces/shop secrets/shop/ deployments/shop/ clusterroles/cluster-admin; do
        grep -aq "/registry/$key" /var/lib/etcd/member/snap/db || { echo "the database lacks $key"; exit 1; }
      done
      pki=/etc/kubernetes/pki/etcd
      ! curl -sf -m 10 --cacert $pki/ca.crt --cert $pki/server.crt --key $pki/server.key -d '{"key":"AA=="}' \
          https://127.0.0.1:2379/v3/kv/range
ends: refused
each_release: true
