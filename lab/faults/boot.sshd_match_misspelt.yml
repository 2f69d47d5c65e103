---
says: |
  A new file of sshd, which nothing has read yet, has a typo in its Match line. Without that line, nobody would get a shell.
nodes: [m1]
steps:
  - sh: |
      printf 'Match Groups sftponly\n  ForceCommand internal-sftp\n  AllowTcpForwarding no\n' >/etc/ssh/sshd_config.d/60-sftp.conf
      sync
