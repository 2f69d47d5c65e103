---
minor_changes:
  - >-
    network - a failing connection is followed the way that its client goes. The report names the proxy variable, line of
    ``/etc/hosts``, balancer backend or ``clusterDNS`` at which it ends, and draws the path. The consent
    ``config.connection`` corrects that setting.
