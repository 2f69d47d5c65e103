---
says: CoreDNS exits at a zone of the company, because a brace is missing before it. The brace is added, and the zone is served.
like: corefile-option
breaks:
  - {fault: addon.corefile_brace}
evidence:
  addon.dns_broken: "right: line 20: }"
prove:
  - at: w1
    sh: |
      nsenter -t "$(pidof -s web)" -n python3 - <<'PY'
      import socket
      line = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
      line.settimeout(5)
      line.sendto(bytes([7, 7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]) + b"\3git\4corp\7example\0\0\1\0\1", ("10.96.0.10", 53))
      assert line.recv(512)[7] == 1, "the name has no record"
      PY
