---
minor_changes:
  - network - a diagnosis reports ready pods that share an address, and a local route that claims the address of another node.
