says: |
  Docker was installed on this node, and has set the policy of the chain FORWARD to DROP. The node is Ready and pods start, but they reach
  nothing on other nodes.
nodes: [w1]
steps:
  - sh: iptables -P FORWARD DROP
