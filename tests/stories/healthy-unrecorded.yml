says: >-
  A new cluster of 1.34.3 gives no finding, and a repair leaves it as it is. That release is not recorded, and lacks a binding of kubeadm
  that the recorded releases before and after it have.
profile: v1.34
topology: 1+1
traceless: true
prove:
  - at: m1
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api get clusterrolebinding kubeadm:cluster-admins
      [ -z "$($api get clusterrolebinding kubeadm:apiserver-kubelet-client --ignore-not-found)" ]
