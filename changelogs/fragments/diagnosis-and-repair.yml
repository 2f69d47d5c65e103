---
bugfixes:
  - >-
    A run no longer fails if a step ends on one node while another releases the lock, or if two runs start together after a killed one.
  - >-
    An etcd alarm explains controllers that have exited. A held etcd member that seems behind is started before it is offered for a restore.
  - With ansible-core 2.16, filters could not read YAML that came from a lookup or from a node.
  - The CNI configuration of a node is backed up before the pod of its network plugin is replaced.
  - >-
    An interrupted copy of images or repair of an add-on is reported (``runtime.copy_unfinished``, ``addon.repair_unfinished``),
    and the next run finishes it.
  - A CNI configuration that has just been lost, for example by ``rollback``, is reported while the node is still Ready.
  - An image is not reported as missing if the manifest names another version by now.
  - Check mode predicts that a node becomes Ready when its CNI configuration is repaired.
  - An etcd member is not replaced while its peer certificate is expired, damaged or signed by another CA.
  - etcd is not restored on a member with such a server certificate. A cluster with a quorum is not restored if a member could not join again.
  - Roles whose autoupdate is enabled are backed up, and ``rollback`` restores them on request.
  - On request, ``rollback`` restores the server in the ConfigMap of kube-proxy, and deletes an add-on that the run has created.
  - The canaries failed if the certificate of another API server was not for the address that it advertised.
  - >-
    A repair of a manifest failed if the kubelet had reached no API server since its start, because such a kubelet keeps the earlier pod.
    It is now restarted.
  - A worker of Ansible could go on after ``kuberevive-run`` had ended its run.
  - >-
    ``rollback`` proves the quorum before it may stop an etcd member, reloads systemd after it has restored a unit, and does
    not release a member by undoing the undo of a restore. ``runs`` says which repairs can be undone.
  - >-
    A repair is refused if its node has rebooted since it was inspected, and a run notices that it has lost its lock.
  - >-
    Older etcd snapshots count towards the size limit of the backups. Moved etcd data is kept even if its path has a blank, or
    the journal lacks it.
  - >-
    ``rollback`` restores a file that is a mount of its own, removes a file that one repair created and another changed, and
    does not try to restore certificates that were missing or damaged.
  - >-
    A repair that finds out only on the node that it needs a consent is reported with the command that allows it, and
    ``report.json`` has the name of that consent.
  - >-
    Backups, renewed certificates and the archive of a mail queue are flushed to the disk before the originals are
    replaced or removed. Without a free inode, 20 mails are still only in memory for a moment.
  - >-
    A kubelet configuration that ends in NUL bytes or in the middle of a value is restored.
  - >-
    No etcd member is released while a script of a killed run may still be restoring etcd, and no kubelet is enabled
    while a reboot would start a lost member.
  - >-
    The next run finishes more kinds of interrupted repair: the second etcd member after a restore, a restored unit
    file, restored kubelet flags, a replaced encryption configuration, and a change of the API server's probes.
  - >-
    A control plane node without ``admin.conf`` no longer makes a run wait six minutes for leases that it cannot read.
  - >-
    A client certificate of a kubelet that expires soon is replaced. Before, that only happened in its last hour.
  - >-
    The reason of a crash loop is also found if the container restarts during the inspection, and the kubelet deletes its earlier log.
  - >-
    Sandboxes that the kubelet keeps creating from a damaged pause image no longer prevent its replacement.
minor_changes:
  - >-
    ``diagnose`` reports the problems of a cluster over SSH, root cause first; ``recover-power-loss`` repairs them in
    order and verifies the result.
  - >-
    Playbooks for single repairs: ``free-disk-space``, ``renew-certificates``, ``repair-kubelet``,
    ``repair-etcd-member``, ``sync-encryption-config``, ``recreate-rbac``, ``fix-apiserver-probes``.
  - >-
    Repairs that only concern their own node run side by side, and only what they can change is inspected again.
  - >-
    Each repair is also a module that inspects the cluster first, without a planned step.
  - >-
    Control planes that run as systemd units are supported like static pods.
  - >-
    During a run, each repair is one line, and the report is the last thing on the screen (callback
    ``kuberevive.cluster.operator``).
  - >-
    The report fits on one screen, even for a thousand broken nodes: a problem shared by many nodes is listed once, with
    what it explains, and a refused repair with the command that allows it. ``-v`` prints everything.
  - >-
    ``report.html`` and ``report.md`` explain a run to others: what to do next, what caused what, when each repair ran,
    when certificates expire.
  - >-
    ``make-inventory`` writes the inventory from the address of one control plane node, even without an API server.
    ``kuberevive_known_hosts`` accepts the SSH host keys.
  - >-
    Logs are copied from the nodes before the first repair of a broken cluster (``kuberevive_evidence``), and by
    ``evidence`` at any time.
  - >-
    ``rollback`` undoes what a run changed on the nodes, including an etcd restore, and ``runs`` lists the runs. Old
    backups are removed (``kuberevive_keep_runs``).
  - >-
    A control plane node whose old address is gone for good is moved to its new one
    (``host.address_move=HOST:ADDRESS``).
  - >-
    A snapshot is recognised by the CA in it; that of another cluster needs the consent ``etcd.snapshot_foreign``.
    ``restore-etcd`` lists the keys that are lost.
  - >-
    Before etcd is restored, the data of every member is copied; that of the lost ones to another node if necessary.
    Sources are listed with the term and commit index of their WAL. The revision of a surviving member is raised, too.
  - >-
    A control plane node that will not come back is removed from ``--etcd-servers`` (``apiserver.etcd_server_gone``).
  - >-
    etcd that is restored from a file gets a new cluster ID, so that old members that return cannot overwrite it.
  - >-
    Before an etcd member is replaced without consent, its history is compared with that of the quorum.
  - >-
    A canary pod verifies each repaired node, a Service and DNS (``kuberevive_canary_pods``); ``diagnose --tags canary``
    runs it on all nodes.
  - >-
    Workers in ``kuberevive_expected_down`` are left out. Pods that stay Terminating on a lost node are reported, and
    ``node.gone=HOST`` also takes workers.
  - >-
    With consent, a deleted CoreDNS or kube-proxy is created again, and kube-proxy gets a working API server. A lost CNI
    configuration is reconstructed.
  - >-
    With the consent ``network.delete_pod``, the pod of Calico, Cilium, Flannel or a similar plugin is replaced on a
    node that has lost what it installs.
  - >-
    A node that is silent although its kubelet is healthy is reported with the last error of that kubelet.
  - >-
    Outdated mirror pods are reported. The verdict ``healthy`` says if new pods and DNS were not tested.
  - >-
    A kubelet that is newer than the API server, or has lost the drop-in of kubeadm, is reported.
  - >-
    A run ends with exit code 2 if certificates that expire soon could not be renewed.
  - >-
    Only one run at a time repairs a cluster, on whichever machine it was started (``host.run_in_progress``,
    ``kuberevive_break_lock``).
  - >-
    A run says what an earlier, killed run did. The operator's own kubeconfig is reported if its certificate has
    expired.
  - >-
    ``ansible_connection: paramiko`` works, for logins by password without ``sshpass``.
  - >-
    ``fetch-kubeconfig`` copies an administrator's kubeconfig to the control machine, with an API server that responds
    from there.
  - >-
    A wrong or damaged CA or service account key is restored from a node whose key is proven to be the cluster's, or
    that ``pki.keys_from=HOST`` names. Tokens of the wrong key are renewed.
  - >-
    With the consent ``pki.ca_renew_same_key``, a CA that expires soon is renewed with the same key and given to all
    nodes.
  - >-
    Damaged units, ``kubeadm-flags.env`` and files that are cut off are restored from other nodes. On the only control
    plane node, a lost manifest comes from a backup, or kubeadm generates it.
  - >-
    Backups of manifests that the kubelet runs are found for all components (``kubelet.manifest_shadowed``), and so is
    an interrupted ``kubeadm upgrade``.
  - >-
    Corrupted databases of Docker and of its containerd are moved away, a damaged image is replaced by that of another
    node, and an exited container whose sandbox is lost is removed.
  - >-
    Snapshot directories that containerd's database has forgotten are moved away if they keep an image from being
    imported.
  - >-
    A manifest or the configuration of a container runtime is only copied from other nodes if they agree.
  - >-
    Reported: a service account key that only tokens remember, and damaged certificates that kubeadm has not made.
  - >-
    An admission webhook that a repair has set to Ignore is reported until it answers again
    (``apiserver.webhook_bypassed``).
  - >-
    An image that ``ctr`` has exported incompletely is exported again.
  - >-
    ``--diff`` shows the findings that each repair resolves.
  - >-
    Reported: a corrupted file system, a control plane node of an older version, a damaged ``crictl.yaml``, and
    admission policies and conversion webhooks that fail.
  - >-
    ``make dist`` builds the collection, a wheel of ``kuberevive-run``, and a bundle that installs without a network,
    also on a control plane node.
  - >-
    42 runbooks, one for each error message that people search for; ``make docs`` builds the documentation as a website.
  - >-
    While a run waits, it says what for and for how long. An interrupted run says what was half done.
  - >-
    The verdict ``not proven healthy`` (exit code 2, outcome ``unproven``, an alert) if a vital check has no result,
    with the reason and what to do.
  - >-
    k3s, RKE2 and other distributions, nodes after ``kubeadm reset``, deleted Node objects, and machines that are in the
    inventory twice (``host.named_twice``) are detected and reported.
  - >-
    Each step has a time limit: a hanging node fails only its own step, not the run. What a failed step stopped is
    started again in the same run.
  - >-
    ``--limit`` removes no node from the verdict, and no API server outside it is restarted.
  - >-
    Consent applies to the whole run. If only some hosts have it, the run is refused.
  - >-
    After a repair, a canary must succeed: objects are written and read, and a controller must process a Deployment with
    no replicas. A rejection by an admission policy is not a failure.
  - >-
    What a reboot changes is found and repaired: IPv4 forwarding and ``br_netfilter``, a lost line for the API server in
    ``/etc/hosts``, the host name, flags that an upgraded kubelet does not have any more, containerd without its CRI
    plugin.
  - >-
    Missing pod prerequisites on a node with a healthy kubelet are copied from other nodes: images, CNI plugin binaries,
    and files referenced by control plane flags. A missing ``resolvConf`` is repaired.
  - >-
    A CA that expires within a year is reported.
  - >-
    A containerd whose databases a power loss has corrupted is started with new ones, and gets its images from another
    node.
  - >-
    A backup such as ``kube-apiserver.yaml.bak`` that keeps the API server down is moved out of the manifests directory.
  - >-
    Empty and missing static pod manifests are recreated from those of another control plane node.
  - >-
    IP addresses leaked by pods in earlier power losses are freed. A containerd whose CRI plugin rejects its
    configuration, and a kubelet that rejects cgroup v1 or the cgroup driver of Docker, are repaired.
  - >-
    A node that has lost the IP address that its components use gets it back until the next boot, with the consent
    ``host.address_changed`` and if no other machine answers there. All places that name the address are listed.
  - >-
    A kube-proxy configured with an outdated API server address is reported.
  - >-
    CoreDNS, kube-proxy and other workloads in kube-system without a ready pod are reported if everything else is
    healthy.
  - >-
    Ports of etcd, the API servers and the kubelets that a firewall blocks are opened with the consent
    ``network.open_ports``, even with nftables alone. Load balancers and virtual IPs that do not answer are reported,
    and started if they run on a node.
  - >-
    ``rollback`` also undoes changes of the roles, bindings and ConfigMaps of kubeadm, and of admission webhooks. It lists the
    repairs that changed only the API or etcd, and so does ``runs``.
  - >-
    A kubelet that has started with a damaged ``kubeadm-flags.env`` gets that file back. It was taken for one with a removed flag, another
    cgroup driver or a changed host name.
  - >-
    ``rollback`` enables swap again, and unloads the kernel modules that the run has loaded.
  - >-
    No repair begins unless a majority of the reachable control plane nodes has stored the lock, or if a file that it would overwrite was
    changed after the inspection.
  - >-
    The consent ``backup.remove=RUN`` deletes the backups of a run, with the data that it has moved away. Snapshots of etcd expire after
    90 days, and backups in memory are pruned like the others.
  - >-
    The final report lists the repairs that were not attempted. A run fails if it refuses to renew a kubelet certificate that expires soon.
