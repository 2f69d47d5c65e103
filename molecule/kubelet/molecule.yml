---
# A power cut has left the client certificate of the worker's kubelet empty.
scenario:
  name: kubelet
