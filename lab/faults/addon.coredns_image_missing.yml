says: |
  The node that has all pods of CoreDNS has lost its image, and reaches no registry.
nodes: [m1]
steps:
  - sh: |
      digest=$(ctr -n k8s.io images ls | awk '/\/coredns:/ { print $3 }')
      ctr -n k8s.io images ls | awk -v digest="$digest" '$3 == digest { print $1 }' | xargs ctr -n k8s.io images rm --sync >/dev/null
      pkill -KILL -x coredns
      timeout 240 sh -c "until journalctl -u kubelet -o cat --since=-1min | grep -qE 'ErrImagePull|ImagePullBackOff'; do sleep 3; done"
      sleep 20 # an error counts when it is repeated
