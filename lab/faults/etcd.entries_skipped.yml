says: |
  A control plane node crashed, and its etcd has noted entries as applied that it never applied. All members are healthy and have the same
  raft index, but this one lacks the ConfigMaps order-1 to order-20, and has a lower revision.
nodes: [m3]
steps:
  - sh: systemctl -q disable kubelet && sync
  - power: cut
  - power: "on"
  - at: peer
    sh: |
      api="kubectl --kubeconfig $ADMIN --request-timeout=10s -n default"
      timeout 90 sh -c "until $api create configmap order-1; do sleep 3; done"
      for number in $(seq 2 20); do $api create configmap "order-$number"; done
  - sh: |
      cd /etc/kubernetes/pki/etcd
      index=$(curl -sSf --noproxy '*' --cacert ca.crt --cert server.crt --key server.key -d '{}' \
          "https://${2%.*}.11:2379/v3/maintenance/status" | sed -n 's/.*"raftIndex": *"\([0-9]*\)".*/\1/p')
      # The value stands right behind its key, in the live page and in the stale copies of that page.
      python3 - "$index" <<'END'
      import re, struct, sys
      index = int(sys.argv[1])
      with open("/var/lib/etcd/member/snap/db", "r+b") as file:
          data = file.read()
          for found in re.finditer(b"consistent_index", data):
              if 0 < struct.unpack_from(">Q", data, found.end())[0] < index:
                  file.seek(found.end())
                  file.write(struct.pack(">Q", index))
      END
      sync
      systemctl -q enable --now kubelet
      timeout 120 sh -c 'until curl -sf --noproxy "*" http://127.0.0.1:2381/health; do sleep 2; done'
