---
# The kubelet runs a faulty backup of the API server's manifest.
scenario:
  name: apiserver
