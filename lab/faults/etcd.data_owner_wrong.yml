says: |
  etcd runs as a user of its own, as hardening guides ask for. Its data directory was copied back from a backup without the owners: all of
  it belongs to root, and etcd may not use it.
nodes: [m2]
steps:
  - sh: |
      chown 1500 /etc/kubernetes/pki/etcd/*
      sed 's/^  securityContext:$/&\n    runAsUser: 1500/' /etc/kubernetes/manifests/etcd.yaml >/etc/kubernetes/etcd.yaml
      grep -q 'runAsUser: 1500' /etc/kubernetes/etcd.yaml || # older versions of kubeadm write no securityContext
        sed -i 's/^spec:$/&\n  securityContext:\n    runAsUser: 1500/' /etc/kubernetes/etcd.yaml
      chmod 600 /etc/kubernetes/etcd.yaml
      mv /etc/kubernetes/etcd.yaml /etc/kubernetes/manifests/etcd.yaml
  - sh: |
      timeout 240 sh -c 'until grep -qsE "permission denied|error listing data dir" \
        /var/log/pods/kube-system_etcd-*/etcd/*.log; do sleep 1; done'
