---
breaking_changes:
  - >-
    **Reboots.** ``check-reboot`` ends with exit code 2 and "could not tell" for a changed file or setting that no program can test, even a harmless
    one, such as a network file or a flag of the kubelet. That stops a playbook that reboots nodes after it. Run ``kuberevive check-reboot`` once, and
    settle what it names: reload sshd, restart the kubelet, or reboot that node while you watch.
  - >-
    **Full disks.** A run asks for ``host.delete_files`` before it frees a disk with less than 2 % but more than 100 MB free. On a full disk, it asks
    before it deletes over 16 GiB of an application's files that have filled the disk, or over 1 GiB of its others. If an unattended job is to delete
    these, add that name to its ``kuberevive_allow``. It then also covers the other files that the question lists.
  - >-
    **Free space.** A backup, snapshot, restore or copy that would take a disk below an eviction threshold of its kubelet is refused, and the run
    ends with exit code 2. The default thresholds are 10 % and 15 %. Run ``kuberevive backup`` once, and free the disk that it names.
  - >-
    **Restores.** If a database may have changed its primary since the snapshot, a restore of etcd asks for ``etcd.primary_outdated`` while the earlier
    primary does not run, and for ``etcd.pods_unseen`` while another of its servers is on a node that cannot be inspected. Let a script that
    restores etcd stop there: dump the database, or make sure that this node is off, before you give the consent.
  - >-
    **Kubelets with other settings or versions.** A run also asks for ``node.restart_kubelet`` before it restarts a kubelet with a changed setting that
    cannot be tested, or with a program that is newer than the control plane. It no longer removes the flags that such a newer kubelet rejects, and ends
    with exit code 2. Install the version that the report names, or add ``kubelet.version_too_new`` to ``kuberevive_accept``.
  - >-
    **Bad edits.** A typo or a wrong value in a configuration file or the Corefile is only corrected if an earlier version or a healthy node shows what
    worked. Otherwise the run ends with exit code 2, even with the consent. Correct the line that the report names.
  - >-
    **Slow nodes.** A component that answers too late on an overloaded node is no longer restarted, so the run may end with exit code 2 and "could not
    tell" or ``host.too_slow``. Remove the load that the report names. For machines that are always slow, raise ``kuberevive_time_factor``.
  - >-
    **Logs.** Any error of ``kubectl logs`` for a whole node, such as 404, now fails a health test, and a request without an answer leaves the cluster
    unproven. Both give exit code 2, and cannot be accepted. Run ``kuberevive diagnose`` once, and correct the cause that it names.
  - >-
    **More applications count.** An operator's database, a virtual machine or a Rollout without a ready pod, a StatefulSet that waits for a peer, and a
    workload that another one waits for (``workload.needed_down``) can give exit code 2. So can a workload of which nothing proves that an outage
    has not stopped it. Run ``kuberevive diagnose`` once, and add what is down on purpose to ``kuberevive_accept``.
  - >-
    **New critical findings.** ``host.store_hidden``, ``host.shutdown_waiting``, ``host.resource_taken``, ``host.setting_wrong``,
    ``runtime.version_unfit`` and ``etcd.older_than_data`` give exit code 2, and most of their repairs ask first. Run ``kuberevive recover --check``
    once to see them.
  - >-
    **Upgrades of Kubernetes.** While ``kubeadm upgrade`` runs on a control plane node, each repair and rollback is refused, so a renewal or a recovery
    with work to do ends with exit code 2. Keep your scheduled jobs out of that time, or run them again afterwards.
  - >-
    **Shutdown.** A failed flush or unmount gives exit code 2, so let a script that calls ``shutdown`` expect that. An entry of
    ``kuberevive_storage_namespaces`` that cannot be the name of a namespace stops the run: rehearse with ``kuberevive shutdown --check``.
  - >-
    **Required URLs.** An entry of the list ``kuberevive_required_urls`` with two URLs stops the run. Give each URL an entry of its own.
  - >-
    **Notifications.** ``notify: {outcomes: []}`` now turns the notification of a job off. It had meant the default outcomes: to keep these,
    remove the key ``outcomes``.
  - >-
    **Nodes.** The ``sh`` of a node must have ``local``, as dash, bash and BusyBox do. If ``/bin/sh`` is another shell, such as ksh93, link it to one
    of these.
