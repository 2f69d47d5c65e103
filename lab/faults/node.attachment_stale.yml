says: |
  The storage has forgotten the worker's session during a power cut. The VolumeAttachment of the shop's database still says attached, so nobody
  attaches the volume again, and the kubelet finds no device. Needs the layout shop.
nodes: [w1]
steps:
  - power: "off"
  - at: peer
    sh: |
      volume=$(kubectl --kubeconfig $ADMIN -n shop get pvc data-db-0 -o 'jsonpath={.spec.volumeName}')
      rm "/run/san/attached/$volume@$1"
  - power: "on"
  - sh: timeout 240 sh -c 'until journalctl -b -u kubelet | grep -q "no device of volume"; do sleep 2; done'
