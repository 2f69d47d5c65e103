says: |
  /etc/kubernetes/pki and the kubeconfigs of a control plane node were made again by kubeadm, as if they were restored from the backup of
  another cluster, and its control plane was restarted. It trusts no other node, and none trusts it.
nodes: [m3]
steps:
  - sh: |
      cd /etc/kubernetes
      server=$(sed -n 's|.*server: https://||p' admin.conf)
      rm -r pki ./*admin.conf controller-manager.conf scheduler.conf
      version=$(kubeadm version -o short)
      for phase in certs/all kubeconfig/admin kubeconfig/controller-manager kubeconfig/scheduler; do
        kubeadm init phase "${phase%/*}" "${phase#*/}" --kubernetes-version "$version" --apiserver-advertise-address "$2" \
          --control-plane-endpoint "$server" >/dev/null
      done
      pkill -KILL -x 'etcd|kube-apiserver|kube-controller|kube-scheduler'
      for _ in $(seq 120); do
        curl -sf -m 1 http://127.0.0.1:2381/metrics >/dev/null && pgrep -x kube-controller && pgrep -x kube-scheduler && exit 0
        sleep 1
      done
      exit 1
