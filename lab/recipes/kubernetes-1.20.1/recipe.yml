---
# Not 1.20.3, whose kubelet starts static pods a minute late (kubernetes/kubeadm#2395). conda-forge has no kubectl 1.20.1.
kind: conda
conda:
  kubernetes-server-1.20.1-h77c71de_0.tar.bz2: a055414df3e7ea22261485213d7c0371a1f67280638fd79032e230316f201389
  kubernetes-node-1.20.1-h77c71de_0.tar.bz2: 7460374213e9f6466fba420893874efe6f497a3c45eaaf4765be9508cef0fc2b
  kubernetes-client-1.20.3-h77c71de_0.tar.bz2: 2cdc1c26c100a41cc7ce01fbe198bfc69e78ee49b7d93fff566239f10d81c9b3
images:
  kube-apiserver: [kube-apiserver]
  kube-controller-manager: [kube-controller-manager]
  kube-scheduler: [kube-scheduler]
  kube-proxy: [kube-proxy]
