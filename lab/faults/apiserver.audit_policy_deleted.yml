says: |
  After apiserver.audited, somebody deletes the audit policy. kube-apiserver keeps running, but would not start again.
nodes: [m1]
steps:
  - sh: rm /etc/kubernetes/audit/policy.yaml
