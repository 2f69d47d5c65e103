says: |
  No fault: on the layout of Kubespray, events are kept in an etcd of their own, as with etcd_events_cluster_enabled.
nodes: [m1, m2, m3]
steps:
  - sh: |
      sed 's/:2379/:2383/g; s/:2380/:2382/g; s#/var/lib/etcd#&-events#; s/k8s_etcd/k8s_events_etcd/; s/=existing/=new/' \
          /etc/etcd.env >/etc/etcd-events.env
      sed 's/etcd\.env/etcd-events.env/' /etc/systemd/system/etcd.service >/etc/systemd/system/etcd-events.service
      systemctl -q enable --now --no-block etcd-events
  - sh: |
      timeout 120 sh -c 'until systemctl -q is-active etcd-events; do sleep 1; done'
      sed -i 's/STATE=new/STATE=existing/' /etc/etcd-events.env
      cd /etc/kubernetes/manifests
      servers=$(sed -n 's/.*--etcd-servers=//p' kube-apiserver.yaml | sed 's/:2379/:2383/g; s/,/;/g')
      sed "s|^\(.*\)--etcd-servers=.*|&\n\1--etcd-servers-overrides=/events#$servers|" kube-apiserver.yaml >../events.yaml
      chmod 600 ../events.yaml
      mv ../events.yaml kube-apiserver.yaml
      for _ in $(seq 200); do
          grep -zq -e --etcd-servers-overrides /proc/"$(pgrep -nx kube-apiserver || echo self)"/cmdline && pgrep -x kube-apiserver &&
              kubectl --kubeconfig "$ADMIN" --server "https://$2:6443" get --raw /readyz 2>/dev/null && exit 0
          sleep 1
      done
      exit 1
