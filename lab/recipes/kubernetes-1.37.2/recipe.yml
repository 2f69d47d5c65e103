---
kind: go
packages:
  kubeadm: k8s.io/kubernetes/cmd/kubeadm
  kubectl: k8s.io/kubernetes/cmd/kubectl
  kubelet: k8s.io/kubernetes/cmd/kubelet
  kube-apiserver: k8s.io/kubernetes/cmd/kube-apiserver
  kube-controller-manager: k8s.io/kubernetes/cmd/kube-controller-manager
  kube-scheduler: k8s.io/kubernetes/cmd/kube-scheduler
  kube-proxy: k8s.io/kubernetes/cmd/kube-proxy
stamp: kubernetes
images:
  kube-apiserver: [kube-apiserver]
  kube-controller-manager: [kube-controller-manager]
  kube-scheduler: [kube-scheduler]
  kube-proxy: [kube-proxy]
