says: >-
  A repair was killed on its node, as by a power cut, when kubeadm had recreated kube-proxy and overwritten its ConfigMap. The next run
  puts the ConfigMap back.
profile: current
topology: 1+0
breaks:
  - {fault: addon.proxy_deleted}
interrupt:
  - at: m1
    when: |
      timeout 10 sh -c 'until ls /var/lib/kuberevive/*/unfinished-kube-proxy && pgrep -x kubeadm; do sleep 0.05; done' || exit 1
      pkill -STOP -xf '/bin/sh -s'
      while pgrep -x kubeadm; do sleep 0.2; done
      pkill -KILL -xf '/bin/sh -s'
      ! kubectl -n kube-system get configmap kube-proxy -o yaml | grep -q 'network team'
half_done: true
allow: [addon.missing, addon.repair_unfinished]
finds:
  addon.repair_unfinished: [m1]
steps:
  addon_finish: [m1]
prove:
  - {at: m1, sh: "kubectl -n kube-system get configmap kube-proxy -o yaml | grep -q 'network team'"}
