---
says: >-
  A Service has the address and the port of the API as its external IP, so no restarted kubelet reports. The finding names the Service
  and the NAT rule. With consent, the address is taken off, and the Service stays.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: network.api_address_taken}
settle: 55
allow: [object.change=service/dashboard/dashboard]
finds:
  network.address_taken: [m1]
evidence:
  network.address_taken: "-A KUBE-SERVICES -d"
follows: ["node.*", "kubelet.endpoint_unreachable", "addon.*"]
steps:
  object_change: [m1]
prove:
  - at: m1
    sh: |
      [ -z "$(kubectl -n dashboard get service dashboard -o jsonpath={.spec.externalIPs})" ]
      kubectl -n dashboard get service dashboard
  - at: w1
    sh: kubectl --kubeconfig /etc/kubernetes/kubelet.conf --request-timeout=5s get node w1
