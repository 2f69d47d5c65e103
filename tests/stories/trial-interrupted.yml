says: >-
  A run is killed after it has opened a worker's port on trial, and before it has tested that. The next run names the open trial, finds
  that the port answers, and keeps the change.
profile: v1.31
topology: 1+1
breaks:
  - {fault: network.blocked_by_chain}
interrupt:
  - at: w1
    when: |
      timeout 10 sh -c 'until iptables -w -S INPUT | grep -q "10250 -j ACCEPT"; do sleep 0.05; done' &&
        ls /var/lib/kuberevive/*/unfinished-trial-*
half_done: true
allow: [network.open_ports]
finds:
  host.trial_open: [w1]
steps:
  trial_close: [w1]
prove:
  - at: w1
    sh: iptables -S INPUT | grep -q 'dports 10250 -j ACCEPT' && ! ls /var/lib/kuberevive/*/unfinished-*
