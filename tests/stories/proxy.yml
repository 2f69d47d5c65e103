---
says: >-
  systemd gives a proxy that is gone to all services, so no kubelet reaches the API server. The line is named, and with
  consent NO_PROXY gets the API server. The proxy and its password stay in the file.
profile: v1.31
topology: "1+1"
breaks:
  - {fault: network.proxy_in_the_way}
settle: 70
allow: [config.connection]
finds:
  network.proxy_in_the_way: [m1, w1]
evidence:
  network.proxy_in_the_way: "/etc/systemd/system.conf.d/proxy.conf:2: HTTPS_PROXY=http://blanked@127.0.0.1:3128"
follows: ["node.*", "addon.*"]
steps:
  connection_setting: [m1, w1]
shows: ['(?s)\A(?!.*hunter2)']
prove:
  - at: w1
    sh: |
      tr '\0' '\n' </proc/$(systemctl show -p MainPID --value kubelet)/environ | sort | xargs |
        grep 'HTTPS_PROXY=http://puller:hunter2@.* NO_PROXY=localhost,127.0.0.1,.'
