says: >-
  Nothing is broken, but the worker is so overloaded that containerd gets almost no processor time, and does not answer for a long
  while. The load shares a small quota with containerd, so that the machine of the lab does not feel it.
nodes: [w1]
steps:
  - sh: |
      systemctl set-property --runtime containerd.service CPUQuota=1% CPUQuotaPeriodSec=1s
      group=/sys/fs/cgroup$(systemctl show -p ControlGroup --value containerd.service)
      for n in $(seq 30); do
        setsid nice -n -20 sh -c 'echo $$ >"$0/cgroup.procs" || exit; while :; do :; done' "$group" </dev/null >/dev/null 2>&1 &
        echo $! >>/run/lab-load.pids
      done
      renice -n 19 -p $(ls "/proc/$(pidof -s containerd)/task") >/dev/null
