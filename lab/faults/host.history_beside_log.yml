---
says: |
  Nothing is broken: the node has what an investigation would need, three days old. These are a rotated syslog, the logs of fail2ban
  and Falco, and the dump of a kernel crash.
nodes: [w1]
steps:
  - sh: |
      mkdir -p /var/crash/1 /var/log/falco
      set -- /var/log/syslog.1 /var/log/fail2ban.log.1 /var/log/falco/events.log.1 /var/crash/1/vmcore
      for name; do
          seq 99999 >"$name"
          touch -d '3 days ago' "$name"
      done
      sha256sum "$@" >/root/history-beside-log
