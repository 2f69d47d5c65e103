---
says: >-
  A wide rule drops the packets of a worker's pods. They get an exception from that rule alone: they reach pods, DNS and the API, and a
  later rule still keeps them from SSH, etcd and the kubelet. So does the wide rule from the port of etcd's peers.
profile: v1.31
topology: 1+1
breaks:
  - {fault: network.high_ports_dropped}
allow: [network.open_path]
finds:
  network.packets_lost: [w1]
follows: [node.pod_network_broken]
evidence:
  network.packets_lost: "--dport 1024:65535 -j DROP"
steps:
  packet_path: [w1]
prove:
  - at: w1
    sh: |
      set -- $(ip route | awk '$1 == "10.244.0.0/24" { print $3 }')
      nsenter -t "$(pidof -s web)" -n python3 - "$1" <<'PY'
      import socket, sys
      def connects(address, port):
          with socket.socket() as line:
              line.settimeout(3)
              return line.connect_ex((address, port)) == 0
      assert connects("10.96.0.1", 443) and connects("10.96.0.10", 53) and connects(sys.argv[1], 6443)
      assert [port for port in (22, 2379, 2380, 10250) if connects(sys.argv[1], port)] == []
      PY
      [ $? -eq 0 ] && iptables -w 10 -C FORWARD -s 10.244.0.0/16 -p tcp -m multiport --dports 22,2379,10250 -j DROP
