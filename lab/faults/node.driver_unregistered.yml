says: |
  A clean-up has removed the socket by which the storage driver registers with the kubelet. The driver's pod is Ready, but the kubelet
  has forgotten the driver, so the deleted pod of the shop's database cannot unmount its volume, and gets no successor.
  Needs the layout shop.
nodes: [w1]
steps:
  - sh: rm /var/lib/kubelet/plugins_registry/*-reg.sock
  - {at: peer, sh: kubectl --kubeconfig $ADMIN -n shop delete pod db-0 --wait=false}
