says: The power loss of compound-current on Kubernetes 1.31 with containerd 1.6 and etcd 3.5.
like: compound-current
profile: v1.31
breaks:
  - {fault: workload.bystanders}
  - {fault: incident.power_loss}
everyday: true
