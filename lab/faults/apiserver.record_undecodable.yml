---
says: |
  Two records in etcd cannot be decoded: a Secret is cut off, and a tool has written a ConfigMap with a number as its label. The API
  server fails each list of these kinds.
nodes: [m1]
steps:
  - sh: |
      k="kubectl --kubeconfig /etc/kubernetes/admin.conf -n default"
      cd /etc/kubernetes/pki/etcd
      put() {
        curl -fsS --noproxy '*' --cacert ca.crt --cert server.crt --key server.key https://127.0.0.1:2379/v3/kv/put \
          -d "{\"key\": \"$(printf %s "$1" | base64 -w0)\", \"value\": \"$(base64 -w0)\"}"
      }
      for n in 1 2 3 4 5 6 7 8 9; do $k create configmap "order-$n"; done
      printf 'k8s\0\n\017hunter2' | put /registry/secrets/default/torn
      printf '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"order-5x","labels":{"a":5}}}' |
        put /registry/configmaps/default/order-5x
      # The caches of the server notice it at their next start.
      kill -KILL "$(pgrep -xo kube-apiserver)"
      sleep 5
      timeout 120 sh -c "until $k --server https://$2:6443 get namespace default; do sleep 2; done"
