says: etcd has room again, but nobody has disarmed its NOSPACE alarm, so it still refuses all writes.
nodes: [m1]
steps:
  - sh: |
      pki=/etc/kubernetes/pki/etcd
      ask() {
          curl -sSf -m 10 --cacert $pki/ca.crt --cert $pki/server.crt --key $pki/server.key -d "$2" "https://127.0.0.1:2379/v3/maintenance/$1"
      }
      own=$(ask status '{}' | sed -n 's/.*"member_id":"\([0-9]*\)".*/\1/p')
      ask alarm "{\"action\":\"ACTIVATE\",\"memberID\":\"$own\",\"alarm\":\"NOSPACE\"}" >/dev/null
