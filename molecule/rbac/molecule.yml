---
# kubeadm's roles and bindings were deleted, so no node could join.
scenario:
  name: rbac
