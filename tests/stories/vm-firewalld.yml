---
says: >-
  firewalld is back on a worker after a power cut. With one consent, it allows what the cluster needs, also after another power cut.
  Pods gain no other port of a node, and the site's rule is named and still holds.
profile: v1.31
topology: 1+1
vm: [w1]
breaks:
  - {fault: network.firewalld_enabled}
settle: 60
allow: [network.open_firewall]
finds:
  network.kubelet_blocked: [w1]
  network.packets_lost: [w1]
steps:
  firewall_allow: [w1]
shows: ['rule\s+of\s+the\s+site:[^!]{1,200}9153']
undo: false # the manager's own files are not put back
rebooted: [w1]
prove:
  - at: w1
    sh: |
      master=$(ip route | awk '$1 == "10.244.0.0/24" { print $3 }')
      dns=$(iptables-save -t nat | sed -n 's/.*--to-destination \(.*\):9153$/\1/p' | head -n 1)
      nsenter -t "$(pidof -s web)" -n python3 - "$master" "$dns" <<'PY'
      import socket, sys
      def connects(address, port):
          with socket.socket() as line:
              line.settimeout(3)
              return line.connect_ex((address, port)) == 0
      master, dns = sys.argv[1:]
      assert connects("10.96.0.1", 443) and connects(dns, 53) and connects(master, 6443)
      closed = [(dns, 9153), ("10.244.1.1", 10250), *((master, port) for port in (22, 2379, 10250))]
      assert [each for each in closed if connects(*each)] == []
      PY
