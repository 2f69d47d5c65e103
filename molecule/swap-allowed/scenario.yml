says: >-
  The kubelet of a worker that may swap was stopped. It is started, and swap stays. The master has swap lines in fstab
  that do nothing at boot, and they stay, too.
profile: v1.31
topology: 1+1
breaks:
  - {fault: host.swap_target_masked, at: [m1]}
  - {fault: kubelet.stopped_with_swap, at: [w1]}
finds:
  kubelet.down: [w1]
follows: ["node.*"]
steps:
  kubelet_start: [w1]
prove:
  - {at: w1, sh: 'grep -q ^/swap.img /etc/fstab && grep -q ^/swap.img /proc/swaps'}
  - {at: m1, sh: 'grep -q ^/old.img /etc/fstab && grep -q ^/spare.img /etc/fstab'}
everyday: false # only in make test-all: unit tests read each spelling of these settings
