says: |
  A power cut has emptied files of the only control plane node that no other node has: the keys of two CAs and of the service accounts,
  the encryption configuration, and two manifests.
nodes: [m1]
steps:
  - power: cut
  - sh: |
      cd /etc/kubernetes
      for file in pki/ca.key pki/etcd/ca.crt pki/etcd/ca.key pki/sa.key pki/sa.pub manifests/etcd.yaml manifests/kube-scheduler.yaml \
        /data/kubernetes/secrets.conf; do : >"$file"; done
  - power: "on"
