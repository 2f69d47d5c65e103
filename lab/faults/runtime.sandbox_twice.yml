says: >-
  containerd overlooked a sandbox at one start, so the kubelet made a second one of the same name. After a power cut, containerd finds
  both, and exits (containerd/cri, issue 1014).
nodes: [w1]
steps:
  # The first sandbox of a new pod has the attempt 0 in its name, and so has the one that the kubelet makes in its place.
  - sh: |
      kubelet_ctl() { kubectl --kubeconfig /etc/kubernetes/kubelet.conf -n shop "$@"; }
      sandboxes() { ctr -n k8s.io containers list -q 'labels."io.cri-containerd.kind"==sandbox,'"$1"; }
      old=$(kubelet_ctl get pods --field-selector "spec.nodeName=$(hostname)" -o name)
      kubelet_ctl delete "$(echo "$old" | head -n 1)"
      for second in $(seq 120); do
          new=$(kubelet_ctl get pods --field-selector "spec.nodeName=$(hostname),status.phase=Running" -o name |
              grep -Fvx "$old") && break
          sleep 1
      done
      of_pod='labels."io.kubernetes.pod.name"=="'${new#pod/}'"'
      first=$(sandboxes "$of_pod")
      ctr -n k8s.io containers label "$first" io.cri-containerd.kind=hidden
      systemctl restart containerd
      for second in $(seq 120); do
          [ -z "$(sandboxes "$of_pod")" ] || break
          sleep 1
      done
      [ "$second" -lt 120 ]
      ctr -n k8s.io containers label "$first" io.cri-containerd.kind=sandbox
      echo "$first" >/root/first-sandbox
      sync
  - power: "off"
  - power: "on"
