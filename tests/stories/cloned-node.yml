says: >-
  A worker came back as a clone with a master's host name and an empty certificate. It gets none: who holds the name is said, and
  the node that is lost by it is counted.
profile: current
topology: 1+1
breaks:
  - {fault: kubelet.node_cloned}
playbook: repair-kubelet
finds:
  kubelet.node_name_taken: [w1]
  kubelet.client_cert_empty: [w1]
follows: [kubelet.down, kubelet.bootstrap_kubeconfig_missing, "node.*"]
refuses:
  kubelet.client_cert_empty: m1 is the node of inventory host m1
ends: refused
prove:
  - at: w1
    sh: |
      set -eu
      [ ! -s /var/lib/kubelet/pki/kubelet-client-current.pem ]
      [ -z "$(find /var/lib/kubelet/pki -name 'kubelet-client-2*')" ]
