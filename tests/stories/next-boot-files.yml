---
says: >-
  A running worker has lost programs and files that its next start needs, and a control plane node has settings that nothing has read yet.
  The repair restarts nothing, and both nodes come back after a power cut.
profile: v1.31
topology: 1+1
next_boot:
  - says: ['^m1: would come back$', '^w1: would come back$']
  # The kubelet would exit with this setting, which no rule knows.
  - before: "echo 'memoryManagerPolicy: Static' >>/var/lib/kubelet/config.yaml"
    rc: 2
    finds: [boot.setting_rejected]
    says: ['^m1: could not tell', 'only a start can test memoryManagerPolicy', '^w1: would come back$']
  # Files that have changed, and have only evaluated settings.
  - before: sed -i /memoryManagerPolicy/d /var/lib/kubelet/config.yaml; echo '# ours' >>/etc/containerd/config.toml; sync
    says: ['^m1: would come back$']
  - faults: [boot.files_lost, boot.settings_edited]
    rc: 2
    finds:
      - boot.path_lost
      - boot.route_lost
      - boot.setting_rejected
      - boot.unit_fails
      - kubelet.kubeconfig_missing
      - kubelet.restart_unsafe
      - pki.cert_unreadable
      - pki.kubeconfig_server_silent
      - runtime.image_missing
    says:
      - '^m1: would not come back'
      - '^w1: would not come back'
      - names the feature gate CSIMigration
      - clean.conf:1 deletes /etc/cni/net.d/
      - 'the route to 10.244.0.0/24 is lost, because\s+pod-routes\s+does\s+not\s+start'
    by_hand: # only a start of the kubelet could test this value
      m1: sed -i '/^maxPods. many/d' /var/lib/kubelet/config.yaml; sync
    repair: [boot.edit]
rebooted: [m1, w1]
