---
minor_changes:
  - "**Lost files.** With the new consent ``config.recreate``, a file that no node has any more is made again. The kubelet's configuration comes from
    the backup or from its ConfigMap, also without an API server. Its flags, its unit, kubeadm's drop-in and containerd's configuration get defaults.
    A file that its component rejects is taken back."
  - "**Lost files.** If every kubelet has lost its kubeconfig, the server and the CA come from the kubeconfigs of the control plane."
  - "**Lost files.** A damaged file that is written again from a text keeps its mode and owner. An empty directory in its place is removed."
bugfixes:
  - "**Network paths.** ``packet_path`` saves the CNI files of a node before it replaces the pod of the network plugin."
  - "**Lost files.** If the kubelet's ``config.yaml`` is missing, the report no longer blames the line of the unit that names it."
  - "**Bad edits.** Without an API server, the kubelet's configuration is compared with the newest revision of its ConfigMap, not with an arbitrary one."
