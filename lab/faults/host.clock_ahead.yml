---
says: |
  A worker's clock is 400 days ahead. chrony runs and reaches its server on a control plane node, but may not step the clock. Needs a
  virtual machine.
nodes: [w1]
steps:
  - fault: host.time_server
  - sh: |
      [ "$(systemd-detect-virt --container)" = none ] || { echo "$1 has no clock of its own: use lab up --vm $1" >&2; exit 1; }
      sed -i '/^makestep/d' /etc/chrony/chrony.conf
      echo "server ${2%.*}.11 iburst" >/etc/chrony/sources.d/site.sources
      date -s '400 days'
      systemctl start chrony
