---
# A hardening script has turned IP forwarding off on the worker.
scenario:
  name: host
