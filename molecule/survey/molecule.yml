---
# The role plans the repair of a disabled kubelet, and repairs nothing.
scenario:
  name: survey
