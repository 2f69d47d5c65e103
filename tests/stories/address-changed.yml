says: >-
  DHCP gave a control plane node another address at boot. With consent it gets the old one back beside the new one, after nobody answered
  there, and its etcd member takes part again: the others accept its connections, because they come from the old address.
profile: current
breaks:
  - {fault: host.address_changed}
moved: [m3]
settle: 60 # then etcd has failed to start
allow: [host.address_changed]
finds:
  host.address_changed: [m3]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff", etcd.member_unreachable, kubelet.endpoint_unreachable]
steps:
  host_address: [m3]
also:
  kubelet_backoff_reset: [m3]
  controller_backoff_reset: [m3]
prove:
  - at: m3
    sh: |
      ip -o -4 address show dev eth0 | grep -q '\.13/32 '
      ip -o -4 address show dev eth0 | grep -q '\.113/24 '
      ip route get "$(awk '$2 == "m1" { print $1 }' /etc/hosts)" | grep -q 'src 10\.77\.[0-9]*\.13 '
