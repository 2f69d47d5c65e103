---
says: |
  The nodes came back from a power cut without a default route. They reach each other, but flannel does not reach the API server's Service,
  and no pod gets a network. Needs the layout flannel.
nodes: [all]
steps:
  - sh: systemctl -q disable kubelet && sync # the route goes before the kubelet starts anything
  - power: cut
  - power: "on"
  - sh: ip route del default && systemctl -q enable --now kubelet
