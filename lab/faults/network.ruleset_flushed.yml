says: |
  kube-proxy uses nftables. On the worker, `nft flush ruleset` has removed its table, as a restart of nftables.service does. On the first
  node, a rule drops the packets of DNS after they have got the address of a pod. Neither node has the program nft. Needs the layout nftables.
nodes: [m1]
steps:
  - sh: |
      # Kubernetes 1.31 writes the whole table every 30 seconds. Newer versions do so once an hour.
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system"
      $api get configmap kube-proxy -o yaml | sed '/^ *nftables:/,/ syncPeriod:/s/ syncPeriod: .*/ syncPeriod: 1h/' | $api replace -f -
      $api delete pod -l k8s-app=kube-proxy
      $api rollout status daemonset/kube-proxy --timeout=120s
      $api rollout status deployment/coredns --timeout=120s
      iptables -w 10 -I FORWARD -d 10.244.0.0/16 -p udp --dport 53 -m comment --comment hardening -j DROP
  - nodes: [w1]
    sh: |
      nft="nsenter -t $(pgrep -x kube-proxy) -m nft"
      # kube-proxy writes its rules again when an endpoint changes, so wait for both pods of CoreDNS.
      for _ in $(seq 50); do $nft list table ip kube-proxy | grep -q 'mod 2 .*kube-dns/udp' && break; sleep 2; done
      sleep 5
      $nft flush ruleset
