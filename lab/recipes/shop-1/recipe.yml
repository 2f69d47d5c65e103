---
kind: go
packages:
  shop: .
images:
  shop: [shop]
