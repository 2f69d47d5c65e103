---
minor_changes:
  - >-
    **Packages that came first.** ``kubelet.version_too_new`` names the package, who has updated it, and the command that installs and holds the
    version that fits. It also works without an API server. The new ``runtime.version_unfit`` does the same for a containerd that shares no
    version of CRI with the kubelet, or that rejects its old configuration or images after an update.
  - >-
    **Packages that came first.** No repair removes a flag or allows cgroup v1 for a kubelet that is newer than the control plane, unless you accept
    ``kubelet.version_too_new``. A restart that would switch to such a kubelet needs the consent ``node.restart_kubelet``.
