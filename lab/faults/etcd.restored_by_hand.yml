says: |
  An operator has restored the only etcd member from a snapshot, without a higher revision, and has restarted the control plane. The
  kubelets and kube-proxy wait for a revision of the future: the new pod of orders stays Pending, and the forgotten one of late runs on.
nodes: [m1]
steps:
  - fault: etcd.snapshot_ages
  - sh: |
      cd /etc/kubernetes
      mkdir /root/parked
      mv manifests/*.yaml /root/parked/
      for name in kube-apiserver kube-controller-manager kube-scheduler etcd; do
          for id in $(ctr -n k8s.io containers ls -q "labels.\"io.kubernetes.container.name\"==$name"); do
              ctr -n k8s.io tasks kill -s KILL "$id" 2>/dev/null || :
          done
      done
      sleep 8
      timeout 60 sh -c 'while pgrep -x "etcd|kube-apiserver" >/dev/null; do sleep 1; done'
      mv /var/lib/etcd /var/lib/etcd.old
      mv /var/lib/etcd.new /var/lib/etcd
      mv /root/parked/*.yaml manifests/
      rmdir /root/parked
      sync
  - sh: |
      api="kubectl --kubeconfig $ADMIN --request-timeout=5s -n default"
      timeout 180 sh -c "until $api get deployment late 2>&1 | grep -q NotFound; do sleep 2; done"
      $api create deployment orders --image registry.k8s.io/kuberevive/web:1
      timeout 120 sh -c "until $api get pods -l app=orders -o wide | grep -q ' w1 '; do sleep 2; done"
