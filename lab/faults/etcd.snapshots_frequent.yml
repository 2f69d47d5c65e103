says: |
  No fault: etcd writes a raft snapshot after 20 changes instead of 10,000, and so releases its log as a busy cluster does.
nodes: [m1]
steps:
  - power: "off"
  - sh: |
      sed -i 's/--snapshot-count=.*/--snapshot-count=20/' /etc/kubernetes/manifests/etcd.yaml
      grep -q snapshot-count=20 /etc/kubernetes/manifests/etcd.yaml
      cp -a /var/lib/etcd/member/snap/db /root/earlier
      sync /root/earlier /etc/kubernetes/manifests/etcd.yaml
  - power: "on"
  - sh: |
      for _ in $(seq 150); do
          [ "$(find /var/lib/etcd/member/snap -name '*.snap' -newer /root/earlier | wc -l)" -lt 3 ] || exit 0
          sleep 1
      done
      exit 1
