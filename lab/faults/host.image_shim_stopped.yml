says: |
  Somebody has stopped image-cri-shim, through which the kubelet of a sealos cluster pulls its images.
nodes: [w1]
steps:
  - sh: systemctl stop image-cri-shim
