---
says: |
  The label by which the bare pod of workload.bystanders has selected w1 gets another value. That is no fault, and the pod runs on.
  But a kubelet that starts admits each pod anew, and kills that one.
nodes: [m1]
steps:
  - sh: kubectl --kubeconfig "$ADMIN" label node w1 example.test/pool=ssd --overwrite
