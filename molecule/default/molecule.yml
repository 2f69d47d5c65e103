---
# All roles of the parts of a cluster in one play, on faults of three parts.
scenario:
  name: default
