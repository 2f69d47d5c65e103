says: A power cut has left the settings of an etcd empty that runs as a unit, as Kubespray sets it up.
nodes: [m2]
steps:
  - power: cut
  - sh: ": >/etc/etcd.env"
  - power: "on"
