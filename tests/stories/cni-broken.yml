says: >-
  Applications on a worker fail in six ways of their own, and then a program of its network plugin is damaged. Only that is critical, and
  has its reason.
profile: v1.34
topology: 1+1
breaks:
  - {fault: node.applications_broken}
  - {fault: kubelet.network_plugin_broken}
settle: 40 # the kubelet must have tried twice
finds:
  workload.down: [m1] # warnings about the pods that have never worked
  kubelet.pods_stuck: [w1]
evidence:
  kubelet.pods_stuck: install the program of the network plugin again
ends: refused
