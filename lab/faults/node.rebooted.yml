---
says: A node loses its power, and comes back without damage.
nodes: [w1]
steps:
  - sh: sync
  - power: cut
  - power: "on"
