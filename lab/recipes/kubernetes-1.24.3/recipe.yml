---
kind: conda
conda:
  kubernetes-server-1.24.3-h889fc20_0.tar.bz2: f4cdd0e63210d630d5d5e1591039154c4f178c6543edb4d14e904298e3a6294d
  kubernetes-node-1.24.3-h889fc20_0.tar.bz2: 0e76f5b6d9ee2176fea188412091b6366cb4240c6754979cb65271b12fc0cace
  kubernetes-client-1.24.3-h889fc20_0.tar.bz2: 6614135bec4d21c1c8749774345b15cda1c3ec8bb0e54eed15880d674e21d067
images:
  kube-apiserver: [kube-apiserver]
  kube-controller-manager: [kube-controller-manager]
  kube-scheduler: [kube-scheduler]
  kube-proxy: [kube-proxy]
