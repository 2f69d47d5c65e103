---
kind: conda
conda:
  kubernetes-server-1.23.6-h77c71de_0.tar.bz2: deaecd2b04e94991ce6a327d77f3de584e75df4266534a2714321ca26c3575aa
  kubernetes-node-1.23.6-h77c71de_0.tar.bz2: 1ff0f058dc3cb67b0db55fdd16e6ce885d744507fbb88f73f5fb67dcff734a39
  kubernetes-client-1.23.6-h77c71de_0.tar.bz2: 2c9616bc094e528802c4dd0fd4cd3516a8695c5c2335ed26d1fc6da671fd12c2
images:
  kube-apiserver: [kube-apiserver]
  kube-controller-manager: [kube-controller-manager]
  kube-scheduler: [kube-scheduler]
  kube-proxy: [kube-proxy]
