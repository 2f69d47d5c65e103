---
# The certificates of the control plane expire soon.
scenario:
  name: pki
