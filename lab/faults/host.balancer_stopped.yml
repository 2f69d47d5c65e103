says: |
  keepalived has failed on all control plane nodes, so nobody holds the virtual IP of the API server. Every API server is ready at its own
  address, but workers and kubectl reach none.
nodes: [m1, m2, m3]
steps:
  - fault: host.virtual_ip
  - sh: systemctl stop keepalived
  - nodes: [all]
    sh: systemctl restart kubelet
