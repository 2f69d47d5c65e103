---
kind: debian
# The programs from conda-forge are linked dynamically.
debian: [libc6]
tree_in: [kube-apiserver, kube-controller-manager, kube-scheduler]
