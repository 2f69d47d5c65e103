---
# The worker's container runtime was stopped, and not started again.
scenario:
  name: runtime
