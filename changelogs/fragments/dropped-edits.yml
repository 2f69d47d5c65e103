---
minor_changes:
  - >-
    **Upgrades.** Edits by hand that ``kubeadm upgrade`` has dropped from manifests and from the kubelet's files are
    reported for 30 days (``kubelet.manifest_edits_dropped``, ``kubelet.settings_dropped``). With the consent
    ``upgrade.put_back`` they are put back, and the report says how to make them outlast the next upgrade.
