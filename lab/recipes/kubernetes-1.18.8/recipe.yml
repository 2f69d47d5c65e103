---
kind: conda
conda:
  kubernetes-server-1.18.8-haa36a5b_0.tar.bz2: 00103989b445ec2c75ec8ea5489d396c3b2be9a1f53a79c9365326c1bfe379d2
  kubernetes-node-1.18.8-haa36a5b_0.tar.bz2: 99a6a687c9b456bde512c7dafd82afcdb341eab7a94b827f1b7cca0eafe51744
  kubernetes-client-1.18.8-haa36a5b_0.tar.bz2: d8de33d5c90ac6ab7de189da2936895d43be773c61f346bdbe208eb8f9299f10
images:
  kube-apiserver: [kube-apiserver]
  kube-controller-manager: [kube-controller-manager]
  kube-scheduler: [kube-scheduler]
  kube-proxy: [kube-proxy]
