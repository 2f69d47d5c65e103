---
ancestor: null
releases:
  1.0.0:
    changes:
      breaking_changes:
        - "The alerts ``\u2026Ending``, ``KubereviveNobodyLeads``, ``KubereviveNotWatched``,\
          \ ``\u2026RbacObjectsFell``, ``\u2026Gone`` and ``\u2026CutOff`` are now\
          \ ``\u2026Expiring``, ``KubereviveControllerNoLeader``, ``KubereviveTargetMissing``,\
          \ ``\u2026RbacObjectsDecreased``, ``\u2026Missing`` and ``\u2026Isolated``."
        - The command ``lab birth-objects`` is now ``lab default-objects``.
        - The finding ``kubelet.restart_needed`` is removed; the plan adds ``kubelet_start``
          after a repair that stops the kubelet.
        - The finding ``kubelet.serving_csr_strange`` is now ``kubelet.serving_csr_unexpected``.
        - The findings ``host.port_blocked`` and ``host.kubelet_port_blocked`` are
          now ``network.blocked`` and ``network.kubelet_blocked``, and the consent
          ``host.port_blocked`` is ``network.open_ports``.
        - The key ``side_by_side`` in jobs.yml is now ``parallel``.
        - The module ``etcd_peer`` is removed; use ``etcd_member_replace``, ``etcd_learner_promote``
          or ``etcd_stale_remove``.
        - The options ``do`` and ``part`` of repair modules are removed; one call
          runs the whole repair.
      bugfixes:
        - A CNI configuration that has just been lost, for example by ``rollback``,
          is reported while the node is still Ready.
        - A client certificate of a kubelet that expires soon is replaced. Before,
          that only happened in its last hour.
        - A control plane node without ``admin.conf`` no longer makes a run wait six
          minutes for leases that it cannot read.
        - A damaged image of a held etcd member or of its API server is replaced.
          The hold used to hide it, so that each replacement failed.
        - A kubelet configuration that ends in NUL bytes or in the middle of a value
          is restored.
        - A repair is refused if its node has rebooted since it was inspected, and
          a run notices that it has lost its lock.
        - A repair of a manifest failed if the kubelet had reached no API server since
          its start, because such a kubelet keeps the earlier pod. It is now restarted.
        - A repair that finds out only on the node that it needs a consent is reported
          with the command that allows it, and ``report.json`` has the name of that
          consent.
        - A run no longer fails if a step ends on one node while another releases
          the lock, or if two runs start together after a killed one.
        - A worker of Ansible could go on after ``kuberevive-run`` had ended its run.
        - An etcd alarm explains controllers that have exited. A held etcd member
          that seems behind is started before it is offered for a restore.
        - An etcd member is not replaced while its peer certificate is expired, damaged
          or signed by another CA.
        - An image is not reported as missing if the manifest names another version
          by now.
        - An interrupted copy of images or repair of an add-on is reported (``runtime.copy_unfinished``,
          ``addon.repair_unfinished``), and the next run finishes it.
        - Backups, renewed certificates and the archive of a mail queue are flushed
          to the disk before the originals are replaced or removed. Without a free
          inode, 20 mails are still only in memory for a moment.
        - Check mode predicts that a node becomes Ready when its CNI configuration
          is repaired.
        - No etcd member is released while a script of a killed run may still be restoring
          etcd, and no kubelet is enabled while a reboot would start a lost member.
        - Older etcd snapshots count towards the size limit of the backups. Moved
          etcd data is kept even if its path has a blank, or the journal lacks it.
        - On request, ``rollback`` restores the server in the ConfigMap of kube-proxy,
          and deletes an add-on that the run has created.
        - Roles whose autoupdate is enabled are backed up, and ``rollback`` restores
          them on request.
        - Sandboxes that the kubelet keeps creating from a damaged pause image no
          longer prevent its replacement.
        - The CNI configuration of a node is backed up before the pod of its network
          plugin is replaced.
        - The canaries failed if the certificate of another API server was not for
          the address that it advertised.
        - 'The next run finishes more kinds of interrupted repair: the second etcd
          member after a restore, a restored unit file, restored kubelet flags, a
          replaced encryption configuration, and a change of the API server''s probes.'
        - The reason of a crash loop is also found if the container restarts during
          the inspection, and the kubelet deletes its earlier log.
        - With ansible-core 2.16, filters could not read YAML that came from a lookup
          or from a node.
        - '``rollback`` proves the quorum before it may stop an etcd member, reloads
          systemd after it has restored a unit, and does not release a member by undoing
          the undo of a restore. ``runs`` says which repairs can be undone.'
        - '``rollback`` restores a file that is a mount of its own, removes a file
          that one repair created and another changed, and does not try to restore
          certificates that were missing or damaged.'
        - etcd is not restored on a member with such a server certificate. A cluster
          with a quorum is not restored if a member could not join again.
      known_issues:
        - A playbook can hang if its output is closed early, as by ``| head``. Redirect it to a file instead.
        - '``--check`` still lists ``node.not_ready`` for a node whose stopped kubelet
          the run would start.'
      minor_changes:
        - 42 runbooks, one for each error message that people search for; ``make docs``
          builds the documentation as a website.
        - A CA that expires within a year is reported.
        - A backup such as ``kube-apiserver.yaml.bak`` that keeps the API server down
          is moved out of the manifests directory.
        - A blocked peer port of the member that joined last is also found when the
          others have started without a quorum.
        - A canary pod verifies each repaired node, a Service and DNS (``kuberevive_canary_pods``);
          ``diagnose --tags canary`` runs it on all nodes.
        - A cluster whose etcd was started without its data is recognized as new and
          empty, although everything in it is healthy (``etcd.cluster_empty``).
        - A containerd whose databases a power loss has corrupted is started with
          new ones, and gets its images from another node.
        - A control plane node that will not come back is removed from ``--etcd-servers``
          (``apiserver.etcd_server_gone``).
        - A control plane node whose old address is gone for good is moved to its
          new one (``host.address_move=HOST:ADDRESS``).
        - A controller whose Python package cryptography is older than 42 is refused
          before any node is inspected.
        - A deleted ``kubeadm-config`` is reconstructed from the running control plane,
          and kept only if kubeadm generates the same manifests from it.
        - A disk that is too slow for etcd, and controllers that repeatedly lose leader
          election, are reported.
        - A firewall in front of a member that is replaced is opened in the same run.
        - A kube-proxy configured with an outdated API server address is reported.
        - A kubelet that has started with a damaged ``kubeadm-flags.env`` gets that
          file back. It was taken for one with a removed flag, another cgroup driver
          or a changed host name.
        - A kubelet that is newer than the API server, or has lost the drop-in of
          kubeadm, is reported.
        - A lost quorum is restored from the surviving member that ``etcd.quorum_restore=HOST``
          names in ``kuberevive_allow``, or from the newest snapshot if no member
          has usable data (``etcd.snapshot_restore=HOST:PATH``).
        - A manifest or the configuration of a container runtime is only copied from
          other nodes if they agree.
        - A member that exits because its data differs from that of a peer is reported,
          and replaced with the consent ``etcd.data_inconsistent=HOST``.
        - A member that lost its data is kept from starting until it is replaced,
          also by ``renew-certificates``.
        - A member that the inventory lacks prevents a restore of the quorum also
          if the survivor was restarted.
        - A missing default role is named as the cause of an API server that is down
          only if its probes need that role.
        - A node that has lost the IP address that its components use gets it back
          until the next boot, with the consent ``host.address_changed`` and if no
          other machine answers there. All places that name the address are listed.
        - A node that is silent although its kubelet is healthy is reported with the
          last error of that kubelet.
        - A run ends with exit code 2 if certificates that expire soon could not be
          renewed.
        - A run says what an earlier, killed run did. The operator's own kubeconfig
          is reported if its certificate has expired.
        - A snapshot is recognised by the CA in it; that of another cluster needs
          the consent ``etcd.snapshot_foreign``. ``restore-etcd`` lists the keys that
          are lost.
        - A surviving member whose data has no namespace kube-system is not restored
          from.
        - A wrong or damaged CA or service account key is restored from a node whose
          key is proven to be the cluster's, or that ``pki.keys_from=HOST`` names.
          Tokens of the wrong key are renewed.
        - A wrong owner of the data, a damaged WAL and a damaged database are also
          recognized in the wording of etcd 3.4.
        - Admission webhooks that do not answer, and so keep a cluster from recovering,
          are reported. With the consent ``apiserver.webhook_ignore``, they are ignored
          until they answer again.
        - After a corrupted database of the container runtime, no image is exported
          on a node that ``--limit`` excludes.
        - 'After a repair, a canary must succeed: objects are written and read, and
          a controller must process a Deployment with no replicas. A rejection by
          an admission policy is not a failure.'
        - Alert rules for Prometheus, for clusters and for scheduled jobs.
        - An API server that is down no longer keeps default roles from being recreated,
          if two others run.
        - An API server that rejects anonymous health requests can be healthy. Disabled
          leader election is supported.
        - An administrator's key is written to a file that others can write only with
          the consent ``pki.user_kubeconfig``.
        - An admission webhook that a repair has set to Ignore is reported until it
          answers again (``apiserver.webhook_bypassed``).
        - An answer of etcd is no longer lost when the next request fails.
        - An emptied first control plane node is recognized even if its member has
          several peer URLs.
        - An encryption configuration that was rewritten after the API server started
          causes a restart only with consent.
        - An image that ``ctr`` has exported incompletely is exported again.
        - Backups of manifests that the kubelet runs are found for all components
          (``kubelet.manifest_shadowed``), and so is an interrupted ``kubeadm upgrade``.
        - Before an etcd member is replaced without consent, its history is compared
          with that of the quorum.
        - Before etcd is restored, the data of every member is copied; that of the
          lost ones to another node if necessary. Sources are listed with the term
          and commit index of their WAL. The revision of a surviving member is raised,
          too.
        - CAs and service account keys that differ between control plane nodes are
          reported.
        - Certificates are renewed 60 days before they expire; ``kuberevive_renew_all``
          renews all others, too.
        - Client certificates that a kubelet did not rotate, and self-signed serving
          certificates of kubelets, are renewed.
        - Consent applies to the whole run. If only some hosts have it, the run is
          refused.
        - Control plane nodes without etcd, external etcd, ``--wal-dir`` and other
          data paths are supported.
        - Control planes that run as systemd units are supported like static pods.
        - CoreDNS, kube-proxy and other workloads in kube-system without a ready pod
          are reported if everything else is healthy.
        - Corrupted databases of Docker and of its containerd are moved away, a damaged
          image is replaced by that of another node, and an exited container whose
          sandbox is lost is removed.
        - Damaged units, ``kubeadm-flags.env`` and files that are cut off are restored
          from other nodes. On the only control plane node, a lost manifest comes
          from a backup, or kubeadm generates it.
        - 'Data that was rolled back, for example to a snapshot of the virtual machine,
          is reported, and so is what keeps a member with good data from starting:
          a port or a lock in use, a newer etcd, another owner (repaired).'
        - Databases and snapshots are compared by their revision, read from the file.
          A damaged one is not offered again. A member whose unusable data has nothing
          that the others lack is replaced without consent.
        - During a run, each repair is one line, and the report is the last thing
          on the screen (callback ``kuberevive.cluster.operator``).
        - Each API server is queried on its own node. This works with virtual IPs,
          NAT, IPv6, a serving certificate of another CA, and curl built with NSS.
        - Each repair is also a module that inspects the cluster first, without a
          planned step.
        - 'Each step has a time limit: a hanging node fails only its own step, not
          the run. What a failed step stopped is started again in the same run.'
        - Empty and missing static pod manifests are recreated from those of another
          control plane node.
        - 'Encryption at rest: the right key is determined from the records in etcd,
          and the configuration is restored.'
        - Files that another component uses are not moved.
        - 'Filters for playbooks: ``findings``, ``certificates``, ``manifest_flags``,
          ``initial_cluster``.'
        - Flags and drop-ins of the kubelet take precedence over its configuration
          file.
        - Free space is checked before data is copied.
        - Frequent leader changes of etcd, kube-controller-manager and kube-scheduler
          are reported (``etcd.leader_unstable``, ``controllers.leader_unstable``).
        - IP addresses leaked by pods in earlier power losses are freed. A containerd
          whose CRI plugin rejects its configuration, and a kubelet that rejects cgroup
          v1 or the cgroup driver of Docker, are repaired.
        - If default roles are missing, the verification waits for an API server that
          is restarting, which recreates them.
        - If etcd runs as a user of its own, that user gets restored data, and the
          data directory of a replaced member.
        - Intermediate CAs and CA bundles are supported. New certificates are valid
          from five minutes ago.
        - Kubeconfigs are read in any valid form (JSON, several clusters and users,
          paths, tokens, plugins). Only the current user is checked and renewed. A
          file that is not fully understood is not changed.
        - Kubelet probes that kube-apiserver rejects, or that use the wrong port or
          scheme, are repaired. A probe that another container next to kube-apiserver
          answers is not reported.
        - Kubelets are restarted after etcd was restored from older data, so that
          they see new pods (``node.cache_outdated``).
        - Logs are copied from the nodes before the first repair of a broken cluster
          (``kuberevive_evidence``), and by ``evidence`` at any time.
        - Lost, removed and stuck members are replaced one at a time. Two runs never
          change members at the same time.
        - Manifests are read as the kubelet reads them (JSON, several documents, several
          containers).
        - Members that start during a run are compared, too. If the data could not
          be compared, the report says so.
        - Members whose data differs are found before etcd notices it. The CORRUPT
          alarm is disarmed if the members have the same data; one that differs from
          a majority, or belongs to another cluster, is replaced with the consent
          ``etcd.data_corrupt``.
        - Missing mounts are detected from fstab, mount units, datasets and the disks
          themselves. Findings below a missing mount are listed as its consequence.
        - 'Missing pod prerequisites on a node with a healthy kubelet are copied from
          other nodes: images, CNI plugin binaries, and files referenced by control
          plane flags. A missing ``resolvConf`` is repaired.'
        - No API server is stopped only because its etcd could not be queried. No
          controller is restarted because a file was rewritten with the same content.
        - No certificate is issued for a name or an address that another host uses.
        - No repair begins unless a majority of the reachable control plane nodes
          has stored the lock, or if a file that it would overwrite was changed after
          the inspection.
        - On a full disk, only files that a log rotation created are removed.
        - Only one run at a time repairs a cluster, on whichever machine it was started
          (``host.run_in_progress``, ``kuberevive_break_lock``).
        - Outdated mirror pods are reported. The verdict ``healthy`` says if new pods
          and DNS were not tested.
        - 'Playbooks for single repairs: ``free-disk-space``, ``renew-certificates``,
          ``repair-kubelet``, ``repair-etcd-member``, ``sync-encryption-config``,
          ``recreate-rbac``, ``fix-apiserver-probes``.'
        - Ports of etcd, the API servers and the kubelets that a firewall blocks are
          opened with the consent ``network.open_ports``, even with nftables alone.
          Load balancers and virtual IPs that do not answer are reported, and started
          if they run on a node.
        - Processes are matched by full name, network namespace and pod.
        - Repairs that only concern their own node run side by side, and only what
          they can change is inspected again.
        - 'Reported: a corrupted file system, a control plane node of an older version,
          a damaged ``crictl.yaml``, and admission policies and conversion webhooks
          that fail.'
        - 'Reported: a service account key that only tokens remember, and damaged
          certificates that kubeadm has not made.'
        - Roles and Node objects are not reported as missing because the new, empty
          cluster of an emptied node lacks them.
        - Roles and bindings are compared with those of a new cluster of the same
          version, and recreated.
        - Secrets in static pod manifests never leave the node.
        - Serving CSRs of kubelets are approved if they contain only the names and
          addresses of the node, and reported otherwise (``kubelet.serving_csr_unexpected``,
          ``kubelet.serving_csr_unknown_node``).
        - Serving certificates that lack a name which clients use, or that another
          CA signed, are renewed if all nodes trust the CA that signs.
        - Snapshot directories that containerd's database has forgotten are moved
          away if they keep an image from being imported.
        - Swap is left on if the kubelet is healthy with it.
        - 'The NOSPACE alarm is repaired: compact, defragment, disarm. The largest
          resources are listed, and the quota is raised with the consent ``etcd.quota_raise``.'
        - The consent ``backup.remove=RUN`` deletes the backups of a run, with the
          data that it has moved away. Snapshots of etcd expire after 90 days, and
          backups in memory are pruned like the others.
        - The data of the members is also compared with etcd 3.4, whose gateway has
          no request for that.
        - The final report lists the repairs that were not attempted. A run fails
          if it refuses to renew a kubelet certificate that expires soon.
        - The images of a held member are pinned, and copied from another node before
          a replacement or restore if they are missing.
        - The lab creates real clusters in several versions, with ``--encryption``
          and ``--control-plane units``, and breaks them for the scenarios.
        - 'The report fits on one screen, even for a thousand broken nodes: a problem
          shared by many nodes is listed once, with what it explains, and a refused
          repair with the command that allows it. ``-v`` prints everything.'
        - The size of the findings does not grow with the number of hosts.
        - The verdict ``not proven healthy`` (exit code 2, outcome ``unproven``, an
          alert) if a vital check has no result, with the reason and what to do.
        - What a lost control plane node leaves in the cluster is reported with the
          commands for its replacement, and its Node object is deleted with the consent
          ``node.gone=HOST``.
        - 'What a reboot changes is found and repaired: IPv4 forwarding and ``br_netfilter``,
          a lost line for the API server in ``/etc/hosts``, the host name, flags that
          an upgraded kubelet does not have any more, containerd without its CRI plugin.'
        - While a run waits, it says what for and for how long. An interrupted run
          says what was half done.
        - With both alarms, CORRUPT is disarmed before etcd is compacted for NOSPACE.
        - With consent, a deleted CoreDNS or kube-proxy is created again, and kube-proxy
          gets a working API server. A lost CNI configuration is reconstructed.
        - With the consent ``network.delete_pod``, the pod of Calico, Cilium, Flannel
          or a similar plugin is replaced on a node that has lost what it installs.
        - With the consent ``pki.ca_renew_same_key``, a CA that expires soon is renewed
          with the same key and given to all nodes.
        - Without a quorum, no API server is restarted to recreate roles.
        - Workers in ``kuberevive_expected_down`` are left out. Pods that stay Terminating
          on a lost node are reported, and ``node.gone=HOST`` also takes workers.
        - '``--diff`` shows the findings that each repair resolves.'
        - '``--limit`` removes no node from the verdict, and no API server outside
          it is restarted.'
        - '``ansible_connection: paramiko`` works, for logins by password without
          ``sshpass``.'
        - '``certificate-report`` lists all certificates by expiry date, and who renews
          them: table, JSON and CSV. ``diagnose`` and ``renew-certificates`` write
          the JSON file, too.'
        - '``diagnose`` reports the problems of a cluster over SSH, root cause first;
          ``recover-power-loss`` repairs them in order and verifies the result.'
        - '``fetch-kubeconfig`` copies an administrator''s kubeconfig to the control
          machine, with an API server that responds from there.'
        - '``host.gone=HOST`` continues without a control plane node that will never
          come back, even if most of them are lost.'
        - '``make dist`` builds the collection, a wheel of ``kuberevive-run``, and
          a bundle that installs without a network, also on a control plane node.'
        - '``make-inventory`` writes the inventory from the address of one control
          plane node, even without an API server. ``kuberevive_known_hosts`` accepts
          the SSH host keys.'
        - '``renew-certificates`` on a running cluster: one control plane node at
          a time, after an etcd snapshot, while all others are healthy. If the new
          certificates are not served, the old ones are restored. Two runs never renew
          on one node at the same time.'
        - '``report.html`` and ``report.md`` explain a run to others: what to do next,
          what caused what, when each repair ran, when certificates expire.'
        - '``restore-etcd`` restores a snapshot on a running cluster, for example
          after a namespace was deleted by mistake.'
        - '``rollback`` also undoes changes of the roles, bindings and ConfigMaps
          of kubeadm, and of admission webhooks. It lists the repairs that changed
          only the API or etcd, and so does ``runs``.'
        - '``rollback`` enables swap again, and unloads the kernel modules that the
          run has loaded.'
        - '``rollback`` undoes a restore of etcd.'
        - '``rollback`` undoes what a run changed on the nodes, including an etcd
          restore, and ``runs`` lists the runs. Old backups are removed (``kuberevive_keep_runs``).'
        - '``schedule-renewal`` installs ``kuberevive-run``: scheduled jobs for many
          clusters, with metrics and notifications.'
        - cri-dockerd is supported as a separate unit.
        - etcd that is restored from a file gets a new cluster ID, so that old members
          that return cannot overwrite it.
        - k3s, RKE2 and other distributions, nodes after ``kubeadm reset``, deleted
          Node objects, and machines that are in the inventory twice (``host.named_twice``)
          are detected and reported.
      release_summary: The first release. The breaking changes and bugfixes concern
        those who have used a checkout before it.
    fragments:
      - 1.0.0.yml
      - api-server.yml
      - certificates.yml
      - development.yml
      - diagnosis-and-repair.yml
      - etcd.yml
      - known.yml
      - nodes.yml
      - renamed.yml
      - scheduled-jobs.yml
      - security.yml
    modules:
      - description: Finish an interrupted repair of CoreDNS or kube\-proxy
        name: addon_finish
        namespace: ''
      - description: Create a deleted CoreDNS or kube\-proxy again
        name: addon_restore
        namespace: ''
      - description: Move the control plane of a node to its new IP address
        name: address_move
        namespace: ''
      - description: Remove a control plane node that will not come back from :literal:`\-\-etcd\-servers`
          of kube\-apiserver
        name: apiserver_etcd_servers
        namespace: ''
      - description: Repair the kubelet's probes of a hardened kube\-apiserver
        name: apiserver_probes
        namespace: ''
      - description: Recreate an invalid ConfigMap extension\-apiserver\-authentication
        name: auth_config_reset
        namespace: ''
      - description: Pass the traffic of a bridge between pods to iptables
        name: bridge_netfilter
        namespace: ''
      - description: Renew the certificate of a CA that expires soon, with the same
          key and subject
        name: ca_renew
        namespace: ''
      - description: Put the current certificate of a CA into the files and kubeconfigs
          of a node
        name: ca_update
        namespace: ''
      - description: Renew and verify the certificates of a control plane node
        name: certs_renew
        namespace: ''
      - description: Find the nodes of a cluster, and write an inventory of them
        name: cluster_nodes
        namespace: ''
      - description: Restart kube\-apiserver so that it uses the certificates and
          keys on disk
        name: component_restart
        namespace: ''
      - description: Remove exited containers whose sandbox is lost
        name: container_remove
        namespace: ''
      - description: Restart the kubelet to reset the CrashLoopBackOff of controllers
        name: controller_backoff_reset
        namespace: ''
      - description: Restart kube\-controller\-manager and kube\-scheduler after their
          kubeconfigs were renewed
        name: controller_restart
        namespace: ''
      - description: Free space on a full disk
        name: disk_space
        namespace: ''
      - description: Restore the encryption configuration of an API server that decrypts
          the records in etcd
        name: encryption_config_sync
        namespace: ''
      - description: Re\-encrypt records that API servers wrote with different keys,
          so that one key decrypts all of them
        name: encryption_rewrite
        namespace: ''
      - description: Disarm the CORRUPT alarm of etcd
        name: etcd_alarm_disarm
        namespace: ''
      - description: Give the data of an etcd member to the user that etcd runs as
        name: etcd_data_owner
        namespace: ''
      - description: Compact and defragment etcd after its NOSPACE alarm
        name: etcd_defragment
        namespace: ''
      - description: Keep an etcd member from starting before it is replaced
        name: etcd_hold
        namespace: ''
      - description: Promote an etcd learner to a voting member
        name: etcd_learner_promote
        namespace: ''
      - description: Replace an etcd member that has lost its data, after verifying
          the quorum
        name: etcd_member_replace
        namespace: ''
      - description: Restore a lost etcd quorum from one surviving member
        name: etcd_quorum_restore
        namespace: ''
      - description: Let an etcd member start again that was kept from starting
        name: etcd_release
        namespace: ''
      - description: Restart an etcd member whose CA was replaced
        name: etcd_restart
        namespace: ''
      - description: Remove entries without a host from the etcd member list
        name: etcd_stale_remove
        namespace: ''
      - description: Collect logs and facts of the nodes, without secrets
        name: evidence
        namespace: ''
      - description: List all inspected certificates by expiry date
        name: expiry_calendar
        namespace: ''
      - description: Open the ports of Kubernetes on a node for the nodes of the cluster
        name: firewall_open
        namespace: ''
      - description: Give a node its old IP address back until the next boot
        name: host_address
        namespace: ''
      - description: Accept the SSH host key that a node currently presents
        name: host_keys
        namespace: ''
      - description: Restore the host name under which a node joined the cluster
        name: host_name
        namespace: ''
      - description: Add the API server's name to /etc/hosts
        name: hosts_entry
        namespace: ''
      - description: Copy missing or damaged images of the control plane from another
          node
        name: image_copy
        namespace: ''
      - description: Turn on IPv4 forwarding, also after a reboot
        name: ip_forward
        namespace: ''
      - description: Evaluate the inspection results and plan the repairs
        name: judge
        namespace: ''
      - description: Take private keys from users who do not need them
        name: key_mode
        namespace: ''
      - description: Restore the CAs and service account keys of the cluster on a
          control plane node
        name: keys_restore
        namespace: ''
      - description: Reconstruct the ConfigMap kubeadm\-config from the running control
          plane
        name: kubeadm_config
        namespace: ''
      - description: Copy an administrator's kubeconfig to the controller
        name: kubeconfig_fetch
        namespace: ''
      - description: Update the client certificate in old copies of admin.conf
        name: kubeconfig_refresh
        namespace: ''
      - description: Move cluster\-admin credentials out of the kubelet's files
        name: kubelet_admin_credential
        namespace: ''
      - description: Restart the kubelet to reset CrashLoopBackOff
        name: kubelet_backoff_reset
        namespace: ''
      - description: Let the kubelet run with the cgroups of the machine
        name: kubelet_cgroup
        namespace: ''
      - description: Move damaged state files of the kubelet away
        name: kubelet_checkpoint
        namespace: ''
      - description: Restore the kubelet's configuration file from another node
        name: kubelet_config
        namespace: ''
      - description: Issue a new client certificate for a kubelet
        name: kubelet_credential
        namespace: ''
      - description: Remove flags that a kubelet does not have any more
        name: kubelet_flags
        namespace: ''
      - description: Recreate the kubelet's kubeadm\-flags.env from those of other
          nodes
        name: kubelet_flags_file
        namespace: ''
      - description: Recreate the kubelet's kubeconfig
        name: kubelet_kubeconfig
        namespace: ''
      - description: Restart a kubelet that has seen later revisions than a restored
          etcd had
        name: kubelet_relist
        namespace: ''
      - description: Restart a kubelet whose CA was replaced
        name: kubelet_reload
        namespace: ''
      - description: Let the kubelet give the name servers of /etc/resolv.conf to
          pods
        name: kubelet_resolver
        namespace: ''
      - description: Let a kubelet create a new self\-signed serving certificate
        name: kubelet_serving
        namespace: ''
      - description: Approve a kubelet's CSR for a serving certificate
        name: kubelet_serving_approve
        namespace: ''
      - description: Enable and start the kubelet
        name: kubelet_start
        namespace: ''
      - description: Move copies of the manifests of the control plane out of the
          manifests directory
        name: manifest_copy_remove
        namespace: ''
      - description: Recreate static pod manifests of the control plane
        name: manifest_restore
        namespace: ''
      - description: Copy a missing or damaged configuration file from the other control
          plane nodes
        name: named_file
        namespace: ''
      - description: Reconstruct the configuration of the network plugin from other
          nodes
        name: network_config
        namespace: ''
      - description: Copy missing programs of the network plugin from another node
        name: network_plugin
        namespace: ''
      - description: Replace the pod of the network plugin on a node, so that it installs
          its configuration and programs again
        name: network_pod
        namespace: ''
      - description: Delete the Node object of a node that will not come back
        name: node_delete
        namespace: ''
      - description: Inspect a Kubernetes node over SSH without changing it
        name: node_info
        namespace: ''
      - description: Register a node again whose Node object was deleted
        name: node_register
        namespace: ''
      - description: Free IP addresses of pods that no longer exist
        name: pod_addresses
        namespace: ''
      - description: Verify that a new pod starts on a node, and reaches a Service
          and DNS
        name: pod_canary
        namespace: ''
      - description: Renew the tokens of pods that a wrong service account key has
          signed
        name: pod_tokens
        namespace: ''
      - description: Check the inventory and the run's variables before any node is
          touched
        name: preflight
        namespace: ''
      - description: Let kube\-proxy use the API server that the kubelets use
        name: proxy_server
        namespace: ''
      - description: Enable autoupdate for incomplete bootstrap roles and bindings
        name: rbac_autoupdate
        namespace: ''
      - description: Restart one kube\-apiserver, which recreates the bootstrap roles
          and bindings
        name: rbac_bootstrap
        namespace: ''
      - description: Recreate missing objects of kubeadm
        name: rbac_objects
        namespace: ''
      - description: Release the cluster lock and remove old backups
        name: run_end
        namespace: ''
      - description: List the runs that changed a node
        name: run_info
        namespace: ''
      - description: Undo on a node what an earlier run changed there
        name: run_undo
        namespace: ''
      - description: Restore the configuration of the container runtime from another
          node
        name: runtime_config
        namespace: ''
      - description: Start containerd or Docker without a corrupted database
        name: runtime_database
        namespace: ''
      - description: Start the container runtime
        name: runtime_start
        namespace: ''
      - description: Enable and start disabled services
        name: service_start
        namespace: ''
      - description: Wait until the repaired components are healthy, and verify them
        name: settle
        namespace: ''
      - description: Run one step of the plan
        name: step
        namespace: ''
      - description: Record a failed repair for the report
        name: step_failed
        namespace: ''
      - description: Disable swap, also after a reboot
        name: swap_off
        namespace: ''
      - description: Copy a damaged file of the unit of the kubelet or the container
          runtime from the other nodes
        name: unit_restore
        namespace: ''
      - description: Restore the manifests from before an interrupted upgrade
        name: upgrade_undo
        namespace: ''
      - description: Ignore admission webhooks that do not answer
        name: webhook_ignore
        namespace: ''
      - description: Stop ignoring admission webhooks that answer again
        name: webhook_restore
        namespace: ''
    plugins:
      callback:
        - description: One line for each repair and node, and the report as the last
            thing on the screen
          name: operator
          namespace: null
      filter:
        - description: List the certificates in a PEM text or a kubeconfig
          name: certificates
          namespace: null
        - description: Select findings from a report
          name: findings
          namespace: null
        - description: List the members that etcd was started with
          name: initial_cluster
          namespace: null
        - description: Read the flags in a static pod's manifest
          name: manifest_flags
          namespace: null
    release_date: '2026-12-30'
