says: >-
  kubeadm has upgraded the control plane, and the kubelet is still old. That is no problem, and nothing is changed even with the consent
  to finish. The report names the kubelet as the next step.
profile: v1.33
topology: "1+0"
breaks:
  - {fault: upgrade.before_kubelets}
allow: [upgrade.finish]
shows: ["upgrade the kubelets of m1 to v1.34.3"]
