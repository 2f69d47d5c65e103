says: |
  No fault: the etcd member of this node becomes the leader.
nodes: [m1]
steps:
  - sh: |
      cd /etc/kubernetes/pki/etcd
      ask() { curl -s -m 9 --cacert ca.crt --cert server.crt --key server.key -d "${3:-{\}}" "$1/v3/$2"; }
      own=https://127.0.0.1:2379
      id=$(ask $own maintenance/status | sed 's/.*"member_id":"\([0-9]*\)".*/\1/')
      for url in $(ask $own cluster/member/list | grep -o 'https://[0-9.]*:2379'); do
          ask "$url" maintenance/transfer-leadership "{\"targetID\":\"$id\"}"
      done
      ask $own maintenance/status | grep -q "\"leader\":\"$id\""
