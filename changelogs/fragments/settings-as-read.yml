---
bugfixes:
  - >-
    settings - booleans and numbers are read in every spelling that YAML and Go flags allow. Swap stays on a node with
    Kubespray's ``failSwapOn: False``.
  - host - swap with ``noauto``, with a masked unit or with a masked ``swap.target`` does not count as on at boot.
  - kubelet - masked drop-ins, flags with underscores and relative paths are read as systemd and the kubelet read them.
  - repairs - a configuration, unit or manifest of another node is not used if it names a file that this node lacks.
