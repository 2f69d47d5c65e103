says: Nobody holds the virtual IP of the API server, although all API servers are ready. keepalived is started.
profile: current
topology: 2+1
breaks:
  - {fault: host.balancer_stopped}
settle: 65 # then the leases are old
allow: [repair.apply=service_start]
finds:
  host.balancer_stopped: [m1, m2]
evidence:
  kubelet.endpoint_unreachable: /etc/hosts of each node
follows: [kubelet.endpoint_unreachable, "node.*", "addon.*"]
steps:
  service_start: [m1, m2]
