---
says: |
  The key with which a former API server has announced itself has lost its lease. So its address stays an endpoint of the Service
  kubernetes, and every second connection of a pod to the API fails.
nodes: [m1]
steps:
  - sh: |
      gone=${2%.*}.99
      cd /etc/kubernetes/pki/etcd
      record="{\"apiVersion\":\"v1\",\"kind\":\"Endpoints\",\"subsets\":[{\"addresses\":[{\"ip\":\"$gone\"}]}]}"
      curl -fsS --noproxy '*' --cacert ca.crt --cert server.crt --key server.key https://127.0.0.1:2379/v3/kv/put \
        -d "{\"key\": \"$(printf %s "/registry/masterleases/$gone" | base64 -w0)\", \"value\": \"$(printf %s "$record" | base64 -w0)\"}"
      timeout 60 sh -c "until kubectl --kubeconfig /etc/kubernetes/admin.conf get endpoints kubernetes | grep -F $gone; do sleep 1; done"
