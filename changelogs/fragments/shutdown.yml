---
bugfixes:
  - "**Shutdown.** A shutdown that has lost its controller no longer switches a recovered cluster off. It is the critical finding
    ``host.shutdown_waiting``, and a recovery ends it on all nodes before it starts a kubelet. A node whose kubelet runs again abandons its steps,
    and a finished step waits only minutes for a lost controller."
  - "**Shutdown.** A pod stops, and its remote volume is unmounted, before the pods that provide the volume. A failed flush or unmount gives exit code 2.
    Sidecars stop last, HTTP ``preStop`` hooks are sent, and ``virt-handler`` outlives the virtual machines, which the plan names."
  - "**Shutdown.** ``kuberevive_storage_namespaces`` refuses what cannot be the name of a namespace, and warns of a namespace without pods."
  - "**UPS.** ``kuberevive-ups`` works in a unit of its own, and its ``--check`` has the same empty environment as the real call. If the ordered shutdown
    fails, the hook powers the nodes off over SSH."
breaking_changes:
  - "**UPS.** If you use ``kuberevive-ups``, copy the hook and ``doshutdown`` again, list the nodes in ``/etc/kuberevive/ups-nodes``, and rehearse as
    ``docs/shutdown.md`` says. The new hook ignores the caller's ``PATH`` and environment, so you may have to link ``kuberevive`` into ``/usr/local/bin``."
