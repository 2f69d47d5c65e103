says: |
  A snapshot of the only etcd member is unpacked in /var/lib/etcd.new. Since then, 6,000 writes have stood in for some hours, and the
  Deployment late has been created with its Service. Nothing is broken yet.
nodes: [m1]
steps:
  - sh: |
      bin=/proc/$(pgrep -xo etcd)/root/usr/local/bin
      peer=$(sed -n 's/.*--initial-advertise-peer-urls=//p' /etc/kubernetes/manifests/etcd.yaml)
      cd /etc/kubernetes/pki/etcd
      umask 077
      "$bin/etcdctl" --endpoints https://127.0.0.1:2379 --cacert ca.crt --cert server.crt --key server.key snapshot save /root/etcd-backup.db
      "$bin/etcdutl" snapshot restore /root/etcd-backup.db --data-dir /var/lib/etcd.new --name "$1" --initial-cluster "$1=$peer" \
          --initial-advertise-peer-urls "$peer"
      curl -sSf --noproxy '*' --cacert ca.crt --cert server.crt --key server.key -d '{"key": "YWdl", "value": "MQ=="}' \
          'https://127.0.0.1:2379/v3/kv/put#[1-6000]' >/dev/null
  - sh: |
      api="kubectl --kubeconfig $ADMIN -n default"
      $api create deployment late --image registry.k8s.io/kuberevive/web:1
      $api expose deployment late --port 80 --target-port 8080
      $api rollout status deployment/late --timeout=90s
