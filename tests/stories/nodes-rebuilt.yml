says: The first master and the only worker were reset. Both join again without a backup, and keep their labels and taints.
profile: current
encryption: aescbc
breaks:
  - {fault: node.labelled}
  - {fault: kubelet.node_reset, at: [m1, w1]}
settle: 45
allow: [node.rebuild=m1, node.rebuild=w1]
debug: true
finds:
  kubelet.node_reset: [m1, w1]
follows: ["host.service_disabled", "kubelet.*", "etcd.*", "pki.*", "apiserver.*", "controllers.*", "node.*", "runtime.*"]
steps:
  node_rebuild: [m1, w1]
also:
  kubelet_start: [m1, w1]
  service_start: [m1, w1]
  etcd_hold: [m1]
  etcd_member_replace: [m1]
  kubelet_backoff_reset: [m1]
  controller_backoff_reset: [m1]
  controller_restart: [m1]
  component_restart: [m1]
prove:
  - {at: m1, sh: "[ $(kubectl get nodes -l example.test/rack=7 -o yaml | grep -c 'key: example.test/slow') = 4 ]"}
  - {at: m1, sh: "openssl x509 -noout -text -in $ETCD_CERT | grep -F -e 'DNS:m1' | grep -vq 'm[23]'"}
  - {at: w1, sh: "! grep -rq -e 'PRIVATE KEY' -e client-key-data /etc/kubernetes"}
