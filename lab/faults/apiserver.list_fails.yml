---
says: |
  Before a downgrade, a newer API server has stored a PodTemplate in a version of the API that this one does not know. The record is
  intact, but each list of its kind fails.
nodes: [m1]
steps:
  - sh: |
      cd /etc/kubernetes/pki/etcd
      key=$(printf %s /registry/podtemplates/default/newer | base64 -w0)
      value=$(printf '{"apiVersion":"v2","kind":"PodTemplate","metadata":{"name":"newer"}}' | base64 -w0)
      curl -fsS --noproxy '*' --cacert ca.crt --cert server.crt --key server.key https://127.0.0.1:2379/v3/kv/put \
        -d "{\"key\": \"$key\", \"value\": \"$value\"}"
      kill -KILL "$(pgrep -xo kube-apiserver)"
      sleep 5
      timeout 120 sh -c "until kubectl --kubeconfig /etc/kubernetes/admin.conf get namespace default; do sleep 2; done"
