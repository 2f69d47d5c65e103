---
kind: go
packages:
  orders: .
images:
  orders: [orders]
