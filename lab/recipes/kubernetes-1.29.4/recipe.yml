---
kind: conda
conda:
  kubernetes-server-1.29.4-hca7a7c1_0.conda: 5faca8d0481bde579f00d1fda0b4a97e0b33f36526a9ea1188a75a0fbfe381d3
  kubernetes-node-1.29.4-hca7a7c1_0.conda: 1b2c35e8f021cb8aa0f98c54456645bb42dd646ad32a060bf58ab0fb7942db6b
  kubernetes-client-1.29.4-hca7a7c1_0.conda: ca4a46621883ace084fc4ce3ccc36850f15f0e860b1e997f04aa88b3aeb664c9
images:
  kube-apiserver: [kube-apiserver]
  kube-controller-manager: [kube-controller-manager]
  kube-scheduler: [kube-scheduler]
  kube-proxy: [kube-proxy]
