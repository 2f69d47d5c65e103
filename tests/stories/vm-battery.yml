---
says: >-
  After a power cut, the clock of a worker with a dead battery is months behind. Only that clock is blamed, and it explains why the node is not
  Ready. With consent, the clock and the hardware clock are set.
profile: v1.31
topology: 1+1
vm: [w1]
breaks:
  - {fault: host.time_server, at: [w1]} # m1 has the controller's kernel, and is no witness
  - {fault: host.battery_dead}
settle: 60
allow: [host.clock_set]
finds:
  host.clock_wrong: [w1]
follows: [node.not_ready]
steps:
  clock_set: [w1]
undo: false
prove:
  - {at: w1, sh: '[ "$(cat /sys/class/rtc/rtc0/since_epoch)" -gt $(($(date +%s) - 30)) ]'}
