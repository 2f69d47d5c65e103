---
kind: go
packages:
  csi: .
images:
  csi: [csi]
