---
kind: go
packages:
  flanneld: github.com/flannel-io/flannel
cgo: true
tags: [netgo, osusergo]
images:
  flanneld: [flanneld]
