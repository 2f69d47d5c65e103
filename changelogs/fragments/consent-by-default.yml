---
breaking_changes:
  - >-
    Consents - a repair now needs a consent unless it only changes what is Kubernetes' own; docs/safety.md lists these repairs with their reasons.
    To let the following run unattended as before, add ``repair.apply=NAME`` to ``kuberevive_allow``, or to the module's option ``allow``.
    The names are ``hosts_entry``, ``host_name``, ``ip_forward``, ``bridge_netfilter``, ``service_start`` (only for a time service, a load balancer or
    systemd-resolved), ``apiserver_probes`` (only from Kubernetes 1.32 on, where it opens the health endpoints to anonymous requests), and ``swap_off``.
  - >-
    Swap - without ``repair.apply=swap_off``, swap is only turned off until the next boot, and the warning ``host.swap_on`` stays.
    Give that consent to have ``/etc/fstab`` and the swap units changed, too.
