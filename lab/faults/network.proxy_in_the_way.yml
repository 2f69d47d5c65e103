---
says: |
  A proxy for image pulls was given to all of systemd's services, and the API server's address is not in NO_PROXY.
  After the reboot the proxy is gone.
nodes: [m1, w1]
steps:
  - sh: |
      mkdir -p /etc/systemd/system.conf.d
      proxy=http://puller:hunter2@127.0.0.1:3128
      printf '%s\n' '[Manager]' "DefaultEnvironment=HTTP_PROXY=$proxy HTTPS_PROXY=$proxy NO_PROXY=localhost,127.0.0.1" \
        >/etc/systemd/system.conf.d/proxy.conf
      sync
  - power: reboot
