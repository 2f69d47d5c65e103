---
kind: conda
conda:
  kubernetes-server-1.20.3-h77c71de_0.tar.bz2: c07bcde5402a2ce3a946e934b56d11f511618436dca3bdfedcc737c8ef6b5871
  kubernetes-node-1.20.3-h77c71de_0.tar.bz2: e3fdca21b8ce74bca046f40e4113aefebf0704e76abd3d338882576d4350e6df
  kubernetes-client-1.20.3-h77c71de_0.tar.bz2: 2cdc1c26c100a41cc7ce01fbe198bfc69e78ee49b7d93fff566239f10d81c9b3
images:
  kube-apiserver: [kube-apiserver]
  kube-controller-manager: [kube-controller-manager]
  kube-scheduler: [kube-scheduler]
  kube-proxy: [kube-proxy]
