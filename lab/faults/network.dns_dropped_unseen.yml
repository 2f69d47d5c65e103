---
says: |
  A rule drops the DNS questions that a worker's pods send over UDP. All its running pods have a network policy that
  may forbid these questions anyway, so only a new pod in another namespace shows the fault.
nodes: [w1]
steps:
  - sh: iptables -t raw -I PREROUTING -i cni0 -p udp --dport 53 -j DROP
  - nodes: [m1]
    sh: |
      echo '{"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": {"name": "no-egress"},
        "spec": {"podSelector": {}, "policyTypes": ["Egress"]}}' |
        kubectl --kubeconfig /etc/kubernetes/admin.conf -n shop create -f -
