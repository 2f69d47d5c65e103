---
kind: conda
conda:
  kubernetes-server-1.31.4-h6d84b8b_0.conda: ff4ff75dcfa1b8642d89129c31eca5b10898364553d1e4a8815766a5e8a636f8
  kubernetes-node-1.31.4-h6d84b8b_0.conda: 9e274292d2ea18eafc4901e1343a4efd36bb8ed441d2cdd24498a3ec4d421006
  kubernetes-client-1.31.4-h6d84b8b_0.conda: 88cc0f8eec6115f9139d5d30ebad3f3e1c67480bb327ace3e45e1853258b5a56
images:
  kube-apiserver: [kube-apiserver]
  kube-controller-manager: [kube-controller-manager]
  kube-scheduler: [kube-scheduler]
  kube-proxy: [kube-proxy]
