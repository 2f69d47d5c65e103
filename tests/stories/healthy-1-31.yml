says: A healthy cluster that was hardened gives no finding, and a repair leaves it as it is, closed.
profile: v1.31
breaks:
  - {fault: rbac.hardened}
  - {fault: workload.bystanders}
  - {fault: node.label_changed}
prove:
  - at: m1
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      ! $api -n kube-public get rolebinding kubeadm:bootstrap-signer-clusterinfo &&
        ! $api get clusterrolebinding kubeadm:node-autoapprove-bootstrap
logins: true
each_release: true
budget:
  diagnose: {tasks: 12, forks: 15, ssh: 9, requests: 84}
  recover-power-loss: {tasks: 50, forks: 59, ssh: 30, requests: 178}
