---
breaking_changes:
  - >-
    **Kubelets.** A run asks for ``node.restart_kubelet`` before it restarts a kubelet that would kill a running pod, or whose applications
    cannot be tested because the run cannot bring an API server back first. It asks for ``node.end_maintenance`` before it starts the stopped
    kubelet or runtime of a cordoned node, and for ``node.register`` before it registers a deleted Node again, unless etcd was restored.
    If an unattended job is to do this as before, add these names to its ``kuberevive_allow``.
bugfixes:
  - >-
    **Kubelets.** A restart of a kubelet, for example for an expiring certificate, could kill a running pod whose node had lost a label.
    Repairs and rollbacks now test the pods first, and name those that would end.
  - "**Kubelets.** A healthy kubelet is not stopped if it would reject its edited configuration. The kubelets of Ready nodes restart one at a time."
  - "**Kubelets.** A wait does not restart the kubelet of a control plane node that runs applications."
