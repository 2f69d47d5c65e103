---
says: |
  The battery of the hardware clock is dead, and no time service runs. After a power cut, the machine's clock is months behind, and
  its kubelet takes the API server's certificate for not yet valid. Needs a virtual machine.
nodes: [w1]
steps:
  - power: battery
  - power: cut
  - power: "on"
