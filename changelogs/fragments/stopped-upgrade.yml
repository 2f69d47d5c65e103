---
minor_changes:
  - "**Upgrades.** The report says where ``kubeadm upgrade`` has stopped, with a table of the versions that the programs report. A recovery
    lets kubeadm finish it (consent ``upgrade.finish``), or takes it back while that is safe (``upgrade.go_back``)."
  - "**Upgrades.** A manifest that an upgrade has left missing or empty is restored from kubeadm's backup, in a version that fits the data.
    The new finding ``etcd.older_than_data`` names an etcd that kubeadm has taken back without its data."
bugfixes:
  - "**Upgrades.** No repair is made while ``kubeadm upgrade`` runs, and ``kubelet.manifests_outdated`` is no longer reported between
    two nodes of an upgrade that goes well."
  - "What a killed run has done is no longer reported by the next run on another cluster, but by the next one on its own."
