says: |
  Nothing is broken: the name of the API server leads to a virtual IP that a static pod holds. Like kube-vip, the pod reads admin.conf
  once, at its start, and only holds the address while the API server of its node accepts that. It holds no election: use one node.
nodes: [m1]
steps:
  - sh: |
      cat >/usr/local/sbin/hold-address <<'EOF'
      field() { sed -n "s/^ *$1-data: //p" /etc/kubernetes/admin.conf | base64 -d >"/tmp/$1"; }
      is_accepted() {
        curl -fsS -m 5 -o /dev/null --cacert /tmp/certificate-authority --cert /tmp/client-certificate --key /tmp/client-key \
          https://127.0.0.1:6443/api/v1/namespaces/kube-system
      }
      address=$1/32 failures=3
      umask 077
      field certificate-authority; field client-certificate; field client-key
      trap 'ip address del "$address" dev eth0; exit' TERM
      while :; do
        if is_accepted; then failures=0; else failures=$((failures + 1)); fi
        if [ "$failures" -lt 3 ]; then verb=add; else verb=del; fi
        ip address "$verb" "$address" dev eth0 2>/dev/null
        sleep 2
      done
      EOF
      cat >/root/kube-vip.yaml <<EOF
      apiVersion: v1
      kind: Pod
      metadata: {name: kube-vip, namespace: kube-system}
      spec:
        hostNetwork: true
        priorityClassName: system-node-critical
        containers:
          - name: kube-vip
            image: registry.k8s.io/kuberevive/web:1
            command: [/bin/sh, /usr/local/sbin/hold-address, "${2%.*}.100"]
            securityContext:
              capabilities:
                add: [NET_ADMIN]
            volumeMounts:
              - {name: kubeconfig, mountPath: /etc/kubernetes/admin.conf, readOnly: true}
              - {name: usr, mountPath: /usr, readOnly: true}
              - {name: bin, mountPath: /bin, readOnly: true}
              - {name: lib, mountPath: /lib, readOnly: true}
              - {name: lib64, mountPath: /lib64, readOnly: true}
        volumes:
          - {name: kubeconfig, hostPath: {path: /etc/kubernetes/admin.conf}}
          - {name: usr, hostPath: {path: /usr}}
          - {name: bin, hostPath: {path: /bin}}
          - {name: lib, hostPath: {path: /lib}}
          - {name: lib64, hostPath: {path: /lib64, type: DirectoryOrCreate}}
      EOF
      mv /root/kube-vip.yaml /etc/kubernetes/manifests/
      timeout 60 sh -c "until ip -o address show dev eth0 | grep -F ' ${2%.*}.100/'; do sleep 0.5; done" ||
        { tail /var/log/pods/kube-system_kube-vip-*/*/*.log >&2; exit 1; }
  - nodes: [all]
    sh: |
      hosts=$(sed "s/^${2%.*}\.10 /${2%.*}.100 /" /etc/hosts)
      echo "$hosts" >/etc/hosts
      systemctl restart kubelet
