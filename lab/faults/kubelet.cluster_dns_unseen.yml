---
says: |
  A worker's kubelet gives new pods a DNS address that nobody has. All its running pods have a network policy that
  may forbid that address anyway, so only a new pod in another namespace shows the fault.
nodes: [w1]
steps:
  - sh: |
      sed -i "/^clusterDNS:/{n;s/.*/- ${2%.*}.53/}" /var/lib/kubelet/config.yaml
      systemctl restart kubelet
  - nodes: [m1]
    sh: |
      echo '{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "no-egress"},
        "spec": {"podSelector": {}, "policyTypes": ["Egress"]}}' |
        kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop create -f -
