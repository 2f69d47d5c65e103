says: The operator has deleted the copy of the earlier keys, because the API server works again.
nodes: [m1]
steps:
  - sh: rm -r /root/k8s-old
