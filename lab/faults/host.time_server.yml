---
says: |
  Nothing is broken: a control plane node serves the time, also after a power cut. The worker names that server in ntp.conf, but runs
  no ntpd.
nodes: [w1]
steps:
  - at: peer
    sh: |
      cat >/usr/local/sbin/time-server <<'PYTHON'
      import socket, struct, time
      server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      server.bind(("", 123))
      while True:
          request, client = server.recvfrom(512)
          now = struct.pack("!Q", int((time.time() + 2208988800) * 2**32))
          server.sendto(b"\x24\x01\x06\xec" + bytes(8) + b"GPS\0" + now + request[40:48] + now + now, client)
      PYTHON
      printf '%s\n' '[Service]' 'ExecStart=python3 /usr/local/sbin/time-server' '[Install]' 'WantedBy=multi-user.target' \
          >/etc/systemd/system/time-server.service
      systemctl enable --now time-server.service
      sync -f /etc
  - sh: |
      echo "server ${2%.*}.11" >/etc/ntp.conf
      sync -f /etc
