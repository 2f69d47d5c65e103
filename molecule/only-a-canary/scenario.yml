---
says: >-
  New pods of a worker resolve no names, and no running pod can show it. A recovery plans nothing. Its canary reveals
  the failure, and the same run finds the rule and repairs it.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: network.dns_dropped_unseen}
canary: diagnosis
allow: [network.open_path]
finds:
  network.packets_lost: [w1]
also: [packet_path] # a preview starts no canary
shows: ['No problems found.*Repairs in this run']
prove:
  - {at: w1, sh: "! iptables -t raw -S PREROUTING 1 | grep DROP"}
everyday: false # only in make test-all: unit tests choose the repairs that follow the canaries
