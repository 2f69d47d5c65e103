says: |
  A control plane node was removed from etcd ("member remove") while it was down, and starts again with its old data. Its etcd
  reports that the member has been permanently removed from the cluster, and exits.
nodes: [m2]
steps:
  - at: peer
    sh: |
      pki=/etc/kubernetes/pki/etcd
      ask() {
          curl -sSf -m 10 --cacert $pki/ca.crt --cert $pki/server.crt --key $pki/server.key \
              -d "$2" "https://127.0.0.1:2379/v3/cluster/member/$1"
      }
      # While the others elect a leader nothing is answered, and what was asked may be lost or may be done.
      tries=0
      gone=
      until [ -n "$gone" ]; do
          tries=$((tries + 1))
          [ "$tries" -lt 6 ] || { echo "etcd does not remove $1" >&2; exit 1; }
          list=$(ask list '{}') || continue
          # Some builds of etcd 3.6 put a space after each comma.
          id=$(printf '%s' "$list" | tr '{' '\n' | sed -n "s/.*\"ID\":\"\([0-9]*\)\", *\"name\":\"$1\".*/\1/p")
          if [ -n "$id" ]; then ask remove "{\"ID\":\"$id\"}" >/dev/null || :; else gone=yes; fi
      done
