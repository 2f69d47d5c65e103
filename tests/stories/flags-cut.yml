says: >-
  A power loss has cut off the kubelet's flags in the middle of a name, and the worker is not called as its node is. The flags come back with
  the name in the certificate, and the machine keeps its host name. The undo also brings back its swap.
profile: current
topology: 1+1
breaks:
  - {fault: kubelet.flags_cut, at: [w1]}
  - {fault: kubelet.host_name_changed, at: [w1]}
  - {fault: host.swap_on, at: [w1]}
allow: [repair.apply=swap_off]
finds:
  kubelet.config_missing: [w1]
  host.swap_on: [w1]
follows: ["node.*", kubelet.down]
steps:
  swap_off: [w1]
  kubelet_flags_file: [w1]
  kubelet_start: [w1]
prove:
  - {at: w1, sh: '[ "$(hostname)" != w1 ] && pgrep -af bin/kubelet | grep -q -e --hostname-override=w1'}
  - {at: w1, sh: '[ "$(cat /var/lib/kuberevive/*/journal | grep -c "swapoff /swap.img")" = 2 ]'}
