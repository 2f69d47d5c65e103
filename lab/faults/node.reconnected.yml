says: |
  No fault: the switch works again after node.cut_off or node.cut_from_cluster.
nodes: [w2]
steps:
  - sh: |
      for table in raw mangle; do
          iptables -w -t $table -S | sed -n '/--comment switch/s/^-A/-D/p' | xargs -r -L 1 iptables -w -t $table
      done
