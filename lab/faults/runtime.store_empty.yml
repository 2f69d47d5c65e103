says: The container runtime has no images, as on a new machine, and there is no registry to pull them from.
nodes: [m1]
steps:
  - power: cut
  - sh: rm -rf /var/lib/containerd/* /var/lib/docker/*
  - power: "on"
