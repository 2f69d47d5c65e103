says: |
  The kubelet that has all pods of CoreDNS was stopped while it pulled their image. The image is there, and the node reaches no registry.
nodes: [m1]
steps:
  - sh: |
      image=$(ctr -n k8s.io images ls -q | grep /coredns:)
      systemctl stop kubelet
      printf '{"kind":"ImagePullIntent","apiVersion":"kubelet.config.k8s.io/v1beta1","image":"%s"}\n' "$image" \
          >"/var/lib/kubelet/image_manager/pulling/sha256-$(printf %s "$image" | sha256sum | cut -c1-64)"
      pkill -KILL -x coredns
      systemctl start kubelet
      timeout 240 sh -c "until journalctl -u kubelet -o cat --since=-1min | grep -qE 'ErrImagePull|ImagePullBackOff'; do sleep 3; done"
      sleep 20 # an error counts when it is repeated
