---
says: |
  A worker's clock is 400 days ahead. chrony runs and reaches its server on a control plane node, but may not step the clock. Needs a
  virtual machine.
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
          server.sendto(b"\x24\x01\x06\xec" + bytes(8) + b"LOCL" + now + request[40:48] + now + now, client)
      PYTHON
      systemd-run --unit time-server python3 /usr/local/sbin/time-server
  - sh: |
      [ "$(systemd-detect-virt --container)" = none ] || { echo "$1 has no clock of its own: use lab up --vm $1" >&2; exit 1; }
      sed -i '/^makestep/d' /etc/chrony/chrony.conf
      echo "server ${2%.*}.11 iburst" >/etc/chrony/sources.d/site.sources
      date -s '400 days'
      systemctl start chrony
