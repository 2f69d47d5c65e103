# NodeLocal DNS with the names, the address and the zones that Kubespray gives it.
# CoreDNS and a script stand in for node-cache, which is CoreDNS with code for the interface and the rules.
apiVersion: v1
kind: ServiceAccount
metadata: {name: nodelocaldns, namespace: kube-system}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: nodelocaldns, namespace: kube-system}
data:
  Corefile: |
    cluster.local:53 {
        errors
        cache {
            success 9984 30
            denial 9984 5
        }
        reload
        loop
        bind 169.254.25.10
        forward . 10.96.0.10 {
            force_tcp
        }
        prometheus :9253
        health 169.254.25.10:9254
    }
    in-addr.arpa:53 ip6.arpa:53 {
        errors
        cache 30
        bind 169.254.25.10
        forward . 10.96.0.10 {
            force_tcp
        }
    }
    .:53 {
        errors
        cache 30
        loop
        bind 169.254.25.10
        forward . /etc/resolv.conf
    }
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: nodelocaldns, namespace: kube-system, labels: {k8s-app: kube-dns}}
spec:
  selector: {matchLabels: {k8s-app: node-local-dns}}
  template:
    metadata: {labels: {k8s-app: node-local-dns}}
    spec:
      priorityClassName: system-node-critical
      serviceAccountName: nodelocaldns
      hostNetwork: true
      dnsPolicy: Default
      terminationGracePeriodSeconds: 0
      tolerations: [{operator: Exists, effect: NoSchedule}, {operator: Exists, effect: NoExecute}]
      containers:
        - name: node-cache
          image: registry.k8s.io/kuberevive/k8s-dns-node-cache:1
          command:
            - /bin/sh
            - -c
            - |
              address=$2 corefile=$4
              rules() {
                raw() { "$action" raw 'skip conntrack' NOTRACK "$@"; }
                filter() { "$action" filter 'allow DNS traffic' ACCEPT "$@"; }
                action=$1
                for protocol in tcp udp; do
                  raw PREROUTING -p $protocol -d "$address" --dport 53
                  filter INPUT -p $protocol -d "$address" --dport 53
                  raw OUTPUT -p $protocol -s "$address" --sport 53
                  filter OUTPUT -p $protocol -s "$address" --sport 53
                  raw OUTPUT -p $protocol -d "$address" --dport 53
                done
              }
              rule() {
                verb=$1 table=$2 comment="NodeLocal DNS Cache: $3" target=$4
                shift 4
                iptables -w -t "$table" "$verb" "$@" -m comment --comment "$comment" -j "$target"
              }
              ensure() { rule -C "$@" 2>/dev/null || rule -I "$@"; }
              remove() { rule -D "$@" 2>/dev/null; }
              prepare() {
                # An empty bridge serves on a kernel without dummy interfaces.
                { ip link add nodelocaldns type dummy || ip link add nodelocaldns type bridge; } 2>/dev/null
                ip address add "$address/32" dev nodelocaldns 2>/dev/null
                cat /etc/coredns/Corefile.base >"$corefile.new" && mv "$corefile.new" "$corefile"
              }
              trap 'ip link delete nodelocaldns; rules remove; exit 0' TERM
              prepare
              coredns -conf "$corefile" &
              server=$!
              while rules ensure; sleep 60; do prepare; done &
              wait $server
            - node-cache
          args: [-localip, 169.254.25.10, -conf, /etc/Corefile, -upstreamsvc, kube-dns]
          securityContext: {privileged: true}
          resources: {limits: {memory: 200Mi}, requests: {cpu: 100m, memory: 70Mi}}
          ports:
            - {name: dns, containerPort: 53, protocol: UDP}
            - {name: dns-tcp, containerPort: 53, protocol: TCP}
            - {name: metrics, containerPort: 9253, protocol: TCP}
          livenessProbe: &health
            httpGet: {host: 169.254.25.10, path: /health, port: 9254}
            timeoutSeconds: 5
            failureThreshold: 10
          readinessProbe: *health
          volumeMounts:
            - {name: config-volume, mountPath: /etc/coredns}
            - {name: xtables-lock, mountPath: /run/xtables.lock}
      volumes:
        - name: config-volume
          configMap: {name: nodelocaldns, items: [{key: Corefile, path: Corefile.base}]}
        - name: xtables-lock
          hostPath: {path: /run/xtables.lock, type: FileOrCreate}
