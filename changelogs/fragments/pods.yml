---
minor_changes:
  - >-
    pods - the consents for a new CA or new keys only replace the pods of kube-proxy and CoreDNS. The report then lists the other pods, which
    need the new consent ``addon.replace_pods``.
  - address_move - the report names the ConfigMaps and workloads that still have the old address, such as those of Cilium and Calico.
bugfixes:
  - >-
    pods - all repairs evict pods one by one, within their disruption budgets. Storage drivers and pods with local data are only named,
    also in kube-system and by ``network_pod``.
  - >-
    node_rebuild - a virtual IP on ``lo``, on a VRRP interface or beside a node's own /32 is not replaced with the address of the new node.
