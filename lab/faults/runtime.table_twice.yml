says: |
  A private registry was set up twice in containerd's config.toml. With one table defined twice, containerd does not start.
nodes: [w1]
steps:
  - sh: |
      for dir in /etc/containerd/certs.d /etc/containerd/registries; do
          mkdir -p $dir
          printf '\n%s\n%s\n' '[plugins."io.containerd.cri.v1.images".registry]' "  config_path = \"$dir\"" >>/etc/containerd/config.toml
      done
      sync
      ! systemctl restart containerd
