---
minor_changes:
  - The inventories of Kubespray, kubeasz and their like work as they are, and a host may be in several groups. ``kuberevive_control_plane_groups``,
    ``kuberevive_worker_groups`` and ``kuberevive_etcd_groups`` name other groups; the lookup ``hosts`` lists their hosts.
  - etcd on workers or on machines of its own is inspected and repaired, and its certificates are renewed. ``make-inventory`` finds such hosts.
    ``host.role_differs`` and ``etcd.hosts_unlisted`` say where the inventory and the machines disagree.
  - Clusters without ``admin.conf``, CAs with a key called ``ca-key.pem``, etcd with ``--config-file``, and load balancers on each node are handled.
  - With CRI-O, images are copied and pinned by podman. Dual-stack clusters are handled; ``host.ipv6_forward_off`` is new.
  - "``etcd.unit_damaged`` names a lost or cut unit or environment file of etcd."
  - The playbooks ``repair-host.yml`` and ``repair-access.yml`` are named after all that they repair; their former names keep working.
  - SELinux labels are restored after a file is written.
bugfixes:
  - A lost etcd member that runs as a unit no longer starts on an empty directory when its full disk is cleaned up.
  - A renewal no longer shortens a certificate that was valid for more than a year.
  - Members of etcd on workers count for the quorum, and a working member outside the inventory is not offered for removal.
  - One node's loopback or own address is no longer written into ``cluster-info``, ``kubeadm-config`` or the kubelets' ConfigMap.
  - A recreated ``kubeadm-config`` keeps ``dns.disabled``.
