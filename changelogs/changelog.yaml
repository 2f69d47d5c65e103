---
ancestor: null
releases:
  1.0.0:
    changes:
      breaking_changes:
        - Rename these alerts in your routes and silences; each name begins with ``Kuberevive``.
          ``CertificateEnding``, ``ClientCertificateEnding``, ``KubeletCertificateEnding``
          and ``ServingCertificateEnding`` now end in ``Expiring``. ``EtcdMemberCutOff``
          is ``EtcdMemberIsolated``, ``EtcdMemberGone`` is ``EtcdMemberMissing``,
          ``NobodyLeads`` is ``ControllerNoLeader``, ``NotWatched`` is ``TargetMissing``,
          ``RbacObjectsFell`` is ``RbacObjectsDecreased``, and ``RbacObjectsGone``
          is ``RbacObjectsMissing``.
        - The findings ``host.port_blocked`` and ``host.kubelet_port_blocked`` are
          now ``network.blocked`` and ``network.kubelet_blocked``, and the consent
          ``host.port_blocked`` is ``network.open_ports``.
        - The key ``side_by_side`` in jobs.yml is now ``parallel``; the old key is
          still read.
        - The module ``etcd_peer`` is removed; use ``etcd_member_replace``, ``etcd_learner_promote``
          or ``etcd_stale_remove``.
        - The repair modules no longer have options for the parts of a repair, such
          as ``do`` and ``part``, nor the results of these parts. Replace such tasks
          by one call of the module, which runs the whole repair.
        - The upgrade steps of 2.0.0 list the other names of 0.1.0 that are gone.
      major_changes:
        - 'Certificates: ``renew-certificates`` renews them on a stopped or a running
          cluster, and ``certificate-report`` lists them by expiry date. Wrong or
          damaged CAs and service account keys are restored.'
        - 'Control plane: the configuration for encryption at rest, probes, default
          roles, ``kubeadm-config``, CoreDNS and kube-proxy are restored, and webhooks
          that block the cluster can be bypassed.'
        - 'Hosts and runtimes: full disks, swap, disabled services, firewalls, changed
          names and addresses, corrupted databases of containerd and Docker, and missing
          images are repaired.'
        - 'Inventory: ``make-inventory`` finds all nodes from the address of one control
          plane node, and ``fetch-kubeconfig`` copies an administrator''s kubeconfig
          to your machine.'
        - 'Kubelets: credentials, configuration, state files, static pod manifests
          and network plugins are restored, and requests for serving certificates
          are checked and approved.'
        - 'Offline use: ``make dist`` builds a bundle that installs without a network.
          ``make docs`` builds the manual, with a runbook for each common error message.'
        - 'Reports: ``report.json``, ``report.html`` and ``report.md``. Logs are saved
          before the first repair, and by ``evidence`` at any time.'
        - 'Safety: repairs that may lose data need a consent in ``kuberevive_allow``.
          Only one run at a time repairs a cluster, and each step has a time limit.'
        - 'Scheduled jobs: ``schedule-renewal`` installs ``kuberevive-run``, which
          runs playbooks on a schedule for many clusters, with metrics and notifications.
          There are alert rules for Prometheus.'
        - 'Undo: overwritten files stay on the node, and ``runs`` lists them. ``rollback``
          undoes a renewal of certificates, and some other repairs if you name them.'
        - 'Your own playbooks: each repair is also a module. ``ansible-doc -t module
          -l kuberevive.cluster`` lists them.'
        - 'etcd: lost members are replaced one at a time, alarms are repaired, and
          a lost quorum is restored with your consent. ``restore-etcd`` restores a
          snapshot.'
      release_summary: The first release. ``diagnose`` reports the problems of a cluster
        over SSH, root causes first, also while the API server is down. If a vital
        check has no result, the verdict is ``not proven healthy``. ``recover-power-loss``
        repairs all problems in order of dependency and verifies the result with test
        pods. ``--check`` shows the plan. Smaller playbooks repair one layer. The
        upgrade steps are for those who used a checkout of 0.1.0.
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
  1.1.0:
    changes:
      breaking_changes:
        - 'If repairs run unattended: a file that was edited by hand is only replaced
          with the consent ``config.revert``. Missing, empty and cut-off files need
          no consent.'
        - If you have installed the wheel ``kuberevive_run``, uninstall it before
          you install the wheel ``kuberevive``. Both contain ``kuberevive-run``.
        - If you use the collection without the wheel, install the Python packages
          google-crc32c and, for backups, pyrage (``docs/install.md``).
        - 'If your playbooks call the modules: remove unknown options, which are now
          an error.'
      bugfixes:
        - A cluster is no longer called healthy if it is empty, if the data of etcd
          is in no volume, or if each control plane node runs an etcd of its own.
        - A list, a snapshot or a database that could not be read completely is reported
          as unread. It no longer counts as missing, healthy or damaged.
        - A renewal no longer shortens a certificate that was valid for more than
          a year.
      major_changes:
        - A damaged database of etcd is salvaged from its whole pages and its write-ahead
          log. The report says what is saved and what is lost.
        - The only control plane node, or with ``host.addresses_move`` the whole cluster,
          can be moved to new addresses, also by ``restore-cluster.yml``. Other nodes
          and the ConfigMaps follow.
        - The repair ``config_revert`` takes back a bad edit of a manifest, a unit,
          or the configuration of the kubelet or the container runtime. The report
          shows what has changed on a node shortly before its problem.
        - With ``kuberevive_backup_key``, repairs take lost keys, manifests, settings
          and, with consent, the data of etcd from that backup. ``restore-cluster.yml``
          restores a cluster that has lost all its control plane machines.
        - With ``pki.old_keys`` or ``pki.new_keys``, a cluster whose CA was made anew
          or lost returns to a copy of it, or moves to new keys.
        - With the consent ``node.rebuild=HOST``, a worker, control plane node or
          etcd host that was reset or installed again joins the cluster again.
        - '``backup.yml`` makes an encrypted backup of etcd and of the files of each
          host, in a directory or in S3, and proves it with a test restore. ``list-backups.yml``
          and ``verify-backup.yml`` go with it. ``scheduled_renewal_backup`` adds
          a daily job, with a metric and an alert.'
        - '``pip install``, pipx and uv install the collection, Ansible, ``kuberevive-run``
          and the new command ``kuberevive``. ``kuberevive diagnose root@HOST`` finds
          the other nodes by itself. On a terminal, ``kuberevive recover`` shows its
          plan and asks first.'
      minor_changes:
        - Repairs work with gigabytes in etcd, and diagnoses with thousands of Nodes.
          ``kuberevive_time_factor`` multiplies all time limits.
        - The inventories of Kubespray, kubeasz and similar installers work as they
          are. External etcd, CRI-O and dual-stack clusters are supported.
        - The report says why a component does not run, and gives the next step with
          its command. With ``--check``, ``findings`` in ``report.json`` only has
          what would be left after a run; the rest is in ``expected``.
        - Variables can be written as text, such as ``-e kuberevive_allow=a,b`` or
          ``-e kuberevive_renew_within=90d``. A value that cannot be read stops the
          run at its start.
      release_summary: Kuberevive works on large clusters and on those of other installers,
        makes and restores backups, and takes back bad edits. With a single control
        plane node and no backup, it salvages the database of etcd, renews or replaces
        the CAs, and moves the cluster to new addresses.
    fragments:
      - 1.1.0.yml
      - backups.yml
      - command.yml
      - compatibility.yml
      - config-revert.yml
      - dead-ends.yml
      - installers.yml
      - lab.yml
      - large-clusters.yml
      - manual.yml
      - pods.yml
      - report.yml
      - waiting.yml
      - what-changed.yml
      - why-it-does-not-run.yml
    modules:
      - description: Let the objects and pods of the cluster follow a new CA or address
          of its control plane
        name: addon_follow
        namespace: ''
      - description: Let a node use the new address of a control plane node
        name: address_follow
        namespace: ''
      - description: Give the list of etcd's members the new addresses
        name: address_members
        namespace: ''
      - description: Make, list, verify or open an encrypted backup of the cluster
        name: backup
        namespace: ''
      - description: Take back a bad edit of a manifest, a unit, or the configuration
          of the kubelet or the container runtime
        name: config_revert
        namespace: ''
      - description: Let an etcd that has its data only inside its container return
          to its volume
        name: etcd_volume
        namespace: ''
      - description: Move the cluster to new CAs and service account keys
        name: keys_new
        namespace: ''
      - description: Give a machine that was reset or installed again the files of
          a node
        name: node_rebuild
        namespace: ''
    plugins:
      callback:
        - description: Hand the report of a run to the command that started it
          name: results
          namespace: null
      filter:
        - description: Read a value as people type it
          name: typed
          namespace: null
      lookup:
        - description: The hosts of the cluster, whatever the groups of the inventory
            are called
          name: hosts
          namespace: null
    release_date: '2027-01-01'
  1.2.0:
    changes:
      breaking_changes:
        - 'If a job acts on the exit code: a diagnosis now ends with 2 if a health
          test fails, or if no pod can send test requests. The report names the cause.'
        - 'If you have backups of 1.1.0, make a new one: they lack some settings of
          the container runtime and the load balancers. Retention keeps them until
          you delete them.'
        - If you replace a CA or keys unattended, add the consent ``addon.replace_pods``.
          Without it, only the pods of kube-proxy and CoreDNS are replaced.
        - 'If you restore etcd unattended: a restore after which Kubernetes may delete
          objects also needs the consent ``etcd.objects_unprotected``.'
      bugfixes:
        - A cluster with kube-vip no longer stays down after its expired certificates
          were renewed.
        - A restore drill or a clone in the same location no longer removes the backups
          of the original. Backups work with S3 Object Lock, and with databases above
          2 GiB.
        - A running component is not restarted while it lacks something to start again.
          Pods are evicted one by one, within their disruption budgets.
        - Kubespray's settings and nodes with uutils are handled correctly.
      major_changes:
        - A diagnosis tests the pod network, a Service, DNS and logs from running
          pods, and a recovery ends with test pods. The report says whether each health
          test has passed (``functions`` in ``report.json``).
        - A failed connection is followed through routes, tunnels, firewall rules,
          proxy settings and load balancers to the place where it ends. With consent,
          that setting is corrected.
        - '``kuberevive_checks`` adds your own checks, each a command or a pattern
          for a log.'
      minor_changes:
        - Cordons and taints that leave pods no node are found, and removed with consent.
        - If DNS, kube-proxy, the network plugin or a storage driver fails, the finding
          names the line or field at fault. The consent ``object.change=OBJECT`` corrects
          it.
        - If a salvage of etcd loses any change, all volumes get the reclaim policy
          ``Retain``.
      release_summary: A cluster is healthy only if its pods start, reach each other
        and resolve names. Kuberevive finds and repairs faults of the pod network,
        of add-ons and of scheduling, and runs your own checks.
      security_fixes:
        - A correction by ``config_revert`` cannot weaken authentication, authorization,
          admission, audit or TLS by a guess, and no longer takes back a hardening
          that works.
        - Diffs, log lines, errors of other tools and saved logs pass through one
          redactor, which also hides passwords in URLs and in the arguments of programs.
        - '``kubeadm-config`` and manifests leave a node encrypted, which needs ``openssl``.
          A configuration of the container runtime that contains a secret stays on
          its node.'
    fragments:
      - 1.2.0.yml
      - addons.yml
      - backup-store.yml
      - connections.yml
      - functions.yml
      - guesses.yml
      - kubespray-forms.yml
      - never-worse.yml
      - node-scripts.yml
      - packets.yml
      - pods.yml
      - real-clusters.yml
      - redactor.yml
      - release-checks.yml
      - roles.yml
      - salvage.yml
      - scheduling.yml
      - settings-as-read.yml
      - site-checks.yml
      - typed-arguments.yml
      - uutils.yml
      - whole-archive.yml
    modules:
      - description: Correct the setting at which a connection fails
        name: connection_setting
        namespace: ''
      - description: Give a control plane node whose /etc/kubernetes was deleted its
          manifests again
        name: directory_restore
        namespace: ''
      - description: Correct the CNI file that the container runtime uses, or move
          it away so that the next one is used
        name: network_revert
        namespace: ''
      - description: Change the field or line of an API object that a finding names,
          or create or delete that object
        name: object_change
        namespace: ''
      - description: Change the interface, route, sysctl or rule that loses the cluster's
          packets
        name: packet_path
        namespace: ''
      - description: Replace the pods that keep a DNS address or domain that does
          not work
        name: pod_resolver
        namespace: ''
      - description: Restart additional static pods, such as kube\-vip, that mount
          a renewed certificate
        name: static_pod_restart
        namespace: ''
    release_date: '2027-01-04'
  1.3.0:
    changes:
      breaking_changes:
        - 'If a job acts on the exit code: a run now ends with 2 (``not_proven``)
          if a health test has passed on no node, or if no test pod has started. The
          report says why.'
        - 'If repairs run unattended: unless the disk is full, freeing the logs of
          applications, security logs and crash dumps needs the consent ``host.delete_files``.'
      bugfixes:
        - A change that is taken back unless it helps is also taken back if it fails
          half-way or cannot be tested.
        - A containerd that runs but does not answer is no longer called healthy,
          nor is a node without a pod network whose network policies allow everything.
        - 'Corrections change as little as possible: only the bad word of a Corefile,
          the rejected feature gate, or the port that a firewall must open. A firewall
          rule that is marked as deliberate stays.'
        - Freeing disk space begins with the logs that have filled the disk, and keeps
          audit logs on standard output and the buffers of log shippers.
      major_changes:
        - '``kuberevive check-reboot`` says whether each node would come back after
          a reboot, and the cluster after a power cut. With ``--repair``, it makes
          what works now last. ``scheduled_renewal_check_reboot`` adds a daily job.'
        - '``kuberevive_accept`` accepts a known finding, with a reason and an optional
          last day. The finding then starts no repair and changes no exit code.'
      minor_changes:
        - A failed connection is also followed through IPVS, kube-proxy's nftables
          mode and NodeLocal DNS. NodePorts and large packets are tested.
        - A yes at a prompt only covers what was shown. ``bound_consent`` in ``report.json``
          gives the same narrow consent in advance.
        - An API server that has lost ``--encryption-provider-config`` in an upgrade
          gets it back, with consent.
        - OOM kills, I/O errors, denials of AppArmor and SELinux, missing modules
          and exhausted kernel limits are named as causes. With consent, a run raises
          such a limit, loads a module, sets a wrong clock, or corrects a cgroup driver.
        - With the consent ``network.open_firewall``, a run allows what the cluster
          needs in firewalld, ufw or nftables.service.
      release_summary: '``check-reboot`` says before a power cut whether each node
        and the cluster would come back. Kuberevive finds and repairs faults of the
        kernel''s limits, of the clock, of cgroup drivers, and of firewalld, ufw and
        nftables, also with kube-proxy in IPVS or nftables mode. A known finding can
        be accepted in the inventory.'
      security_fixes:
        - Keys in the configuration of FRR and similar programs no longer leave the
          node.
        - The text of a check of your own no longer shows in the node's process list.
    fragments:
      - 1.3.0.yml
      - accept.yml
      - again.yml
      - check-reboot.yml
      - consent.yml
      - disk.yml
      - errors.yml
      - firewall-managers.yml
      - firewall.yml
      - ipvs.yml
      - kernel-witness.yml
      - least-corrections.yml
      - more-functions.yml
      - next-boot.yml
      - overloaded.yml
      - packet-tracer.yml
      - proof.yml
      - real-machines.yml
      - trial.yml
      - waiting.yml
    modules:
      - description: Correct the files that the next boot reads, so that what works
          now lasts
        name: boot_edit
        namespace: ''
      - description: Bring back what the next boot needs, where that overrules no
          edit
        name: boot_restore
        namespace: ''
      - description: Set the clock of a node, and its hardware clock, to the time
          of the control machine
        name: clock_set
        namespace: ''
      - description: Give an API server :literal:`\-\-encryption\-provider\-config`
          back, which an upgrade with kubeadm may have dropped
        name: encryption_flag
        namespace: ''
      - description: Allow what the cluster needs in firewalld, ufw or nftables.service
        name: firewall_allow
        namespace: ''
      - description: Raise a limit of the kernel, or set a value that the kubelet
          demands
        name: kernel_setting
        namespace: ''
      - description: Load a kernel module that pods need, and that a blacklist keeps
          from being loaded automatically
        name: module_load
        namespace: ''
      - description: Give a control plane node that has registered anew its label
          and its taint back
        name: node_mark
        namespace: ''
      - description: Enlarge a full /run until the next boot
        name: run_enlarge
        namespace: ''
      - description: Give containerd and the kubelet the same cgroup driver
        name: runtime_cgroup
        namespace: ''
      - description: Raise the limit of memory or tasks at which the unit of a component
          fails
        name: unit_limit
        namespace: ''
    release_date: '2027-01-05'
  2.0.0:
    changes:
      breaking_changes:
        - "**Step 1. If repairs run without a terminal: give the new consents.** A\
          \ repair now needs a consent unless it only changes what belongs to\nKubernetes.\
          \ Without its consent, a repair is refused and its problem stays. To let\
          \ these repairs run as before, add their consents to\n``kuberevive_allow``,\
          \ to ``--allow``, or to a module's option ``allow``. ``docs/consents.md``\
          \ says what each one risks.\n\n- ``repair.apply=swap_off``: change ``/etc/fstab``\
          \ and swap units. Without it, swap is only turned off until the next boot,\
          \ and a warning stays.\n- ``repair.apply=ip_forward`` and ``repair.apply=bridge_netfilter``:\
          \ set these kernel settings.\n- ``repair.apply=hosts_entry`` and ``repair.apply=host_name``:\
          \ change ``/etc/hosts`` or the host name.\n- ``repair.apply=service_start``:\
          \ start a time service, a load balancer or systemd-resolved. The units of\
          \ Kubernetes need no consent.\n- ``repair.apply=apiserver_probes``: from\
          \ Kubernetes 1.32 on, open the API server's health endpoints to anonymous\
          \ requests.\n- ``host.delete_files``: free rotated logs, syslog, the journal,\
          \ logs of pods and package caches on a disk that is low but not full. A\
          \ disk is\n  full if less than 2 % or 100 MB is free.\n- ``boot.edit``:\
          \ let ``check-reboot --repair`` enable sshd or a unit of your own, make\
          \ their programs executable, set the hardware clock, or\n  copy a program\
          \ from a node with another distribution or version.\n- ``node.end_pods``:\
          \ restart a kubelet after a restore of etcd, if that ends a pod whose volume\
          \ has data.\n- ``volume.wrong_disk=HOST:VOLUME``: let a pod start although\
          \ the mount of its local volume or hostPath is missing. It is safer to mount\
          \ the disk."
        - "**Step 2. If a job or an alert acts on the exit code: run each of your\
          \ commands once by hand.** These cases now end with exit code 2.\n\n- A\
          \ workload has been down since an outage, or because of its node. So does\
          \ a pod without a controller that its node has shut down or evicted.\n \
          \ Repair or delete it, or add its finding to ``kuberevive_accept``.\n- One\
          \ of the new checks finds a critical problem, such as a pod whose disk is\
          \ not mounted, or a kubelet that has missed a restore of etcd.\n  The report\
          \ names the repair.\n- ``check-reboot`` finds a risk that the last boot\
          \ has not survived, or the boot would not mount the disk of a pod. The example\n\
          \  ``patch-nodes.yml`` then stops. Remove the risk, or reboot that node\
          \ yourself. A known risk, such as a leased address, still gives 0.\n- ``check-reboot``\
          \ cannot evaluate a network file, a crypttab, or a file of RAID, LVM, multipath\
          \ or the boot loader that has changed since the\n  boot. Check that file\
          \ yourself, and reboot the node while you can reach its console.\n- Ansible\
          \ has read only a part of the inventory or of a ``kuberevive_*`` variable.\
          \ The run used to go on with the rest; now it names the file\n  and the\
          \ line. Correct that line. If the inventory is a directory, move other files\
          \ out of it, or name the inventory files with ``-i``.\n- ``rollback`` is\
          \ given a run that no node has, or an unknown name in ``kuberevive_undo``.\
          \ It lists the names that exist."
        - "**Step 3. If you make backups: make one by hand, and correct what it names.**\
          \ The test restore now starts etcd and the API server of each\ncontrol plane\
          \ node from the archive alone. A backup that fails this test is stored as\
          \ not proven, and the run ends with exit code 2.\n\n- The test fails if\
          \ a file that a flag names is gone, a KMS plugin does not answer, no API\
          \ server runs, or a second etcd stores more than events\n  and leases. It\
          \ also fails unless a majority of the etcd members has the snapshot's data.\n\
          - Control plane nodes need ``unshare``, ``nsenter``, ``flock``, and memory\
          \ for a second API server. With external etcd, one of them also needs\n\
          \  free space for twice the database.\n- **If you have several recipients,\
          \ check that each one can open your earlier backups.** A recipient that\
          \ followed an SSH key could be dropped,\n  and a key in a comment could\
          \ be used. Each item and each line of ``kuberevive_backup_recipients`` must\
          \ now be one whole key or a file of keys.\n- Earlier backups are kept and\
          \ used as before. ``list-backups`` shows them as ``etcd proven``, and ``verify-backup``\
          \ gives them the new test."
        - "**Step 4. If a script or another user reads the output or the reports:\
          \ read JSON, and copy the files.**\n\n- The terminal report and ``report.md``\
          \ have another order and other headings. ``No problems found``, ``To repair\
          \ it`` and\n  ``Functions of the cluster`` are gone. Read ``report.json``\
          \ or the output of ``--json``.\n- All reports, also ``certificates.json``,\
          \ ``certificates.csv`` and ``backup.json``, have mode 600, because they\
          \ quote the nodes. For a web\n  server, copy them with ``install -m 644``\
          \ after the run. The metrics of scheduled jobs stay readable.\n- The prompt\
          \ for a consent ends with ``Allow A? Type yes or no:`` instead of ``Allow\
          \ it?``. Let a script wait for ``Type yes or no:``.\n- In ``report.json``,\
          \ what a restore loses has moved from ``refused[].reason`` to ``refused[].choices``;\
          \ show both to a person.\n  ``workloads`` is also filled by a diagnosis,\
          \ and counts pods without a controller. Take a ``bound_consent`` from a\
          \ report of this version.\n- The answer of ``check-reboot`` for the cluster\
          \ is ``would not come back`` if no node that runs applications would come\
          \ back. Before, only\n  the answers for the nodes said so.\n- Pages of the\
          \ manual were merged, so some ``refs`` of findings have changed. To correct\
          \ a link to a runbook, look its error message up in\n  ``docs/runbooks/index.md``.\
          \ ``connections.md`` is now part of ``causes.md``; ``limits.md`` and ``comparison.md``\
          \ are part of ``clusters.md``."
        - "**Step 5. If you have scheduled jobs: install them again, and validate\
          \ each.** They have their own copy of Kuberevive. Run\n``kuberevive schedule-renewal``\
          \ with the same variables as before, and then ``kuberevive-run --validate\
          \ JOB``.\n\n- A job's ``extra_vars`` and ``notify`` now add to those of\
          \ ``defaults`` instead of replacing them. Move entries that only some jobs\
          \ should\n  get, above all consents, from ``defaults`` to those jobs.\n\
          - In the jobs file, ``010`` now means ten. A repeated key and a time such\
          \ as ``1:30`` are refused; write ``90s`` or ``90m``.\n- If cron starts ``python\
          \ -m kuberevive_run`` with ``PYTHONPATH=roles/scheduled_renewal/files``,\
          \ change that to ``PYTHONPATH=src``."
        - "**Step 6. If your inventory has Kuberevive's variables: check its relative\
          \ paths.**\n\n- A relative path in the inventory, its ``group_vars`` or\
          \ its ``host_vars`` now starts from the inventory's directory, not from\
          \ the current one.\n  This applies to ``kuberevive_report_dir``, ``kuberevive_backup``,\
          \ ``kuberevive_backup_recipients``, ``kuberevive_backup_key`` and\n  ``kuberevive_kubeconfig``.\
          \ If you start runs in another directory, make the path absolute. Paths\
          \ that you give with ``-e`` are unchanged.\n- If the inventory of your ``ansible.cfg``\
          \ lists the address that you give to ``kuberevive``, the command now uses\
          \ that inventory with its\n  settings and consents, and says so. To have\
          \ the nodes found from the address instead, start the command in another\
          \ directory.\n- A host can have at most 200 checks of your own. If one has\
          \ more, merge some of them."
        - "**Step 7. If you restore etcd or remove nodes unattended: give the further\
          \ consents.**\n\n- A restore that would start a pod with an empty or earlier\
          \ volume needs ``etcd.claims_emptied``. One that would start a pod which\
          \ may still run\n  on an unreachable node needs ``etcd.pods_unseen``.\n\
          - A restore from a snapshot without a checksum, or from a member's database,\
          \ that the run could not examine needs ``etcd.objects_unprotected``.\n \
          \ The module ``etcd_quorum_restore`` now asks for that consent and for ``etcd.snapshot_damaged``,\
          \ as a recovery does.\n- ``node.gone=HOST`` no longer deletes a silent Node\
          \ that has an attached volume or a pod of a StatefulSet, because the machine\
          \ may still be\n  writing. Set ``kuberevive_fence_command`` for the host,\
          \ or add the ``bound_consent`` of the refusal. The finding for such a node\
          \ is now\n  ``node.pods_stranded``, not ``node.pods_terminating``."
        - '**Step 8. If you use check-reboot --repair: make some corrections yourself.**
          The repair no longer makes the following changes, because a wrong

          guess could lock you out or hide data. The finding names the file and the
          cause.


          - It edits no network file, udev rule, route or file of sshd. It no longer
          writes ``kuberevive-routes.service``; an existing one keeps working.

          - It enables no one-time unit of yours, and edits no line of yours with
          which the node has booted.

          - It adds no line to ``/etc/fstab`` for an encrypted or a network device,
          and makes no mount optional that may carry data.'
        - "**Step 9. If you have your own playbooks, alert routes or queries: replace\
          \ the names that are gone.** These are mostly the aliases from 0.1.0.\n\n\
          - The module ``firewall_open``: call ``firewall_allow`` with the same ``allow``\
          \ list. Rules of earlier runs stay.\n- ``tasks_from: step``, and task files\
          \ that are named after a repair, such as ``swap_off``: call the module,\
          \ such as ``kuberevive.cluster.swap_off``.\n- The modules ``judge``, ``settle``,\
          \ ``step``, ``step_failed``, ``preflight`` and ``run_end``, and task files\
          \ that a role's README does not list,\n  are now internal: use the roles\
          \ and the repair modules. Until then, write ``show: diagnosis`` for ``show:\
          \ findings``, ``unknown`` for ``blind``\n  and ``cannot_settle`` for ``hopeless``\
          \ with ``judge``, and call ``step_failed`` without ``step`` and ``result``.\n\
          - The options ``host`` and ``do`` of ``encryption_proof``, and ``tasks_from:\
          \ proof`` of the role ``survey``: drop these tasks. The repairs make\n \
          \ that proof themselves.\n- The alert rules in ``extras/prometheus/names-0.1``:\
          \ load ``extras/prometheus/kuberevive.rules.yml``, and rename the ten alerts\
          \ that the\n  upgrade steps of 1.0.0 list, in your routes and silences.\n\
          - The finding code ``kubelet.serving_csr_strange``, in the filter ``findings``\
          \ and the metric ``kuberevive_findings``: use\n  ``kubelet.serving_csr_unexpected``.\
          \ For ``kubelet.restart_needed``, use ``kubelet.checkpoint_broken``, ``kubelet.config_missing``,\n\
          \  ``kubelet.kubeconfig_missing``, ``kubelet.embedded_admin_credential``\
          \ and ``kubelet.client_cert_*``. The label ``alias_of`` is gone; a query\n\
          \  with ``alias_of=\"\"`` still matches.\n- ``lab/lab birth-objects``: use\
          \ ``lab/lab default-objects``."
      bugfixes:
        - '**Plans.** The title of a repair says what a consent adds to it, such as a higher
          quota of etcd, or the replacement of a file that was edited by hand.'
        - '**Backups.** A snapshot is never taken from an etcd member whose data differs
          from that of the majority. An unproven backup removes no proven one. The
          files that the admission and webhook configurations name are saved. An interrupted
          backup leaves no test restore running, and ``list-backups`` calls an archive
          that was cut off ``damaged``.'
        - '**Disks and clocks.** ``disk_space`` frees only the files that its plan
          lists. The control machine no longer confirms its own clock, and nothing
          is signed while most nodes contradict that clock.'
        - '**Input.** A check of your own whose command begins with ``!`` without
          quotes is refused; YAML dropped the ``!``, which inverted the check. Settings
          with a template such as ``{{ inventory_dir }}`` work. A yes at a prompt
          no longer drops the consents of a group.'
        - '**Interrupted repairs.** If a run is interrupted while it tests a change,
          the next recovery tests that change, and takes it back unless it has helped.'
        - '**Keys.** The control plane nodes are searched for a copy of a lost key
          before a new one is made, even if ``pki.new_keys`` was allowed in advance.'
        - '**Modules.** A repair that is called as a module uses the same facts as
          a recovery, and so inspects every host of its play. ``boot_edit``, ``boot_restore``
          and the ``encryption_*`` modules work as their examples show.'
        - '**Overloaded API servers and webhooks.** A repair sends a request again
          if the API server rejects it with 429. A webhook that fails for all resources
          no longer makes repairs refuse for lack of an administrator''s rights.'
        - '**Reboots.** ``check-reboot`` lets netplan, NetworkManager, haproxy, keepalived,
          sshd and iptables test their own files, which ends several false alarms.
          It finds cloud-init rewriting the host name, and a kubelet 1.35 on cgroup
          v1. A repaired line of ``/etc/fstab`` keeps its options.'
        - '**Volumes.** No repair lets a pod start while the disk of its local volume
          is not mounted, and a pod that already runs on the empty mount point is
          reported.'
        - '**Wrong diagnoses of etcd.** A member that started before its disk was
          mounted was taken for a cluster without data. After a restore by hand, a
          cluster whose kubelets or API servers saw no more changes was called healthy.
          A member that has skipped entries of its log was not found.'
      major_changes:
        - '**Applications.** Every diagnosis and repair lists the Deployments, StatefulSets,
          DaemonSets and single pods that do not run. It says since when, and whether
          the cluster, an outage or the application is at fault. A recovery waits
          for them while they make progress. ``kuberevive_required_workloads`` and
          ``kuberevive_required_urls`` name what must work, and ``kuberevive_accept``
          can name workloads.'
        - '**Consents.** A repair that needs a consent shows your choices side by
          side, each with what it loses, keeps and risks, and with its command. For
          a restore of etcd, the newest known backup is one of the choices. If etcd
          has no quorum, ``restore-etcd`` with ``backup.restore=TIME`` returns to
          that backup even if a node has newer data.'
        - '**Manual.** It was rewritten for a reader who is new to the project. It
          has a walk-through of a first recovery, a page for the morning after a power
          cut, the safety contract on one page, and a glossary. Each runbook says
          how to confirm the cause, and what to do if the repair is refused.'
        - '**Report.** It begins with what is broken, what that means for the applications,
          and the command to run next (``summary`` in ``report.json``). It describes
          each problem once, and ends with all that is left for you to do. A diagnosis
          also shows the Kubernetes version, the first expiry of a certificate and
          the fullest disk. The reports of the last 30 runs stay in ``kuberevive-runs``,
          in the report directory.'
        - '**Settings.** ``kuberevive make-inventory ADDRESS -o DIRECTORY/`` writes
          an inventory, an ``ansible.cfg`` and a file for the cluster''s settings.
          In that directory, commands need no options. ``-i`` and scheduled jobs take
          such a directory, too. Without a setting, a backup uses ``kuberevive-backup.key.pub``
          in the current directory. If the private key that the inventory names is
          absent, a repair only warns.'
        - '**Shutdown.** ``kuberevive shutdown`` stops applications, storage, the
          control plane and etcd in order, and switches all machines off. Before planned
          work, it checks the next boot and makes a backup. With ``--within``, all
          machines are off before a deadline; ``extras/ups`` has hooks for NUT and
          apcupsd. The next recovery waits for late machines and for the workloads
          that ran before.'
      minor_changes:
        - '**After a power cut.** With consent, a recovery repairs the damaged files
          of an image, stuck volumes and stale VolumeAttachments, failed pods without
          a controller, and Secrets whose token was signed with a lost key. It names
          a file system that needs fsck.'
        - '**Dead nodes.** A recovery frees the pods and volumes of a dead node once
          it is proven that the node writes no more: by SSH, by your ``kuberevive_fence_command``,
          or by the consent ``node.is_off=HOST``. It removes the out-of-service taint
          after the node''s next boot.'
        - '**Evidence.** ``kuberevive diagnose --save-evidence`` saves all facts of
          a diagnosis, and ``kuberevive diagnose --evidence FILE`` diagnoses such
          an archive without the cluster. ``evidence.yml`` saves the same facts, so
          it now also sends test requests and runs your own checks.'
        - '**Failures without a known cause.** A run tests each API server, etcd member,
          admission step and endpoint by itself, and compares the node with working
          nodes and with the last healthy run. If it still finds no cause, it shows
          what it has ruled out and which log lines are new, and saves its evidence.
          ``kuberevive_evidence=false`` turns the saving off.'
        - '**Input.** Durations may have several units, such as ``1h30m``. Your own
          checks accept more spellings, and their templates can use ``hostvars``.
          A warning names an unknown tag, a misspelt group, and an accepted finding
          that none of your checks defines.'
        - '**Network policies.** Only the rules of a NetworkPolicy are evaluated.
          A policy of Calico, Cilium or Antrea, or a cluster-wide policy, is assumed
          to be able to deny any test request of a pod that it selects. If it selects
          all pods, a failed test gives "not proven" instead of a finding.'
        - '**New findings.** These include a slow admission webhook, an undecodable
          or stale key in etcd, one dead endpoint of DNS or of the API, pods that
          share an address, a file that was replaced under a running component, and
          exhausted open files, mounts or local ports.'
        - '**Restores of etcd.** The prompt lists the pods and volumes that the snapshot
          lacks. Pods that have moved since the snapshot are stopped first, so that
          no volume gets two writers. The revision is also raised where ``etcdutl``
          cannot do that.'
        - '**Scheduled jobs.** ``scheduled_renewal_recover_at_boot`` runs a recovery
          without consents whenever the control machine boots. With ``scheduled_renewal_backup_locations``,
          the daily backup uses each cluster''s own settings. A job can have several
          ``attempts``, and ``--validate`` also checks the inventory and the variables.'
        - '**Waiting.** After a repair, a run ends the back-off of the control plane''s
          pods by restarting their kubelet or a scheduler, and lists these restarts.
          It stops waiting when nothing makes progress. After a boot, CoreDNS works
          sooner on nodes that have ``conntrack``.'
        - '**Your own playbooks.** A role prints what it has found, refused and done.
          The lookup ``kuberevive.cluster.place`` returns the path of a setting.'
      release_summary: The report now begins in plain words with what is broken and
        what to run next, and it accounts for your applications. Kuberevive can shut
        a cluster down in order, and it repairs more of what a power cut leaves behind.
        Some repairs now need a consent, and some runs that ended with exit code 0
        now end with 2. If you run Kuberevive unattended, read the upgrade steps first.
        The most likely ones come first.
      security_fixes:
        - '``check-reboot`` no longer fetches netplan''s files, which may contain
          the keys of WireGuard. A node only sends known settings of its network files.
          If a prompt or a report of 1.3.0 has shown such a key, replace the key.'
    fragments:
      - 2.0.0.yml
    modules:
      - description: Delete single keys of etcd that are undecodable or stale
        name: etcd_key_delete
        namespace: ''
      - description: Stop a kubelet that would start a pod whose volume is not mounted
        name: kubelet_hold
        namespace: ''
      - description: Restore the damaged images with which pods fail
        name: layer_restore
        namespace: ''
      - description: Free the pods and volumes of a node that is proven to write no
          more
        name: node_fence
        namespace: ''
      - description: Let a node take pods again whose pods were freed
        name: node_unfence
        namespace: ''
      - description: Make the pods without a controller again that their node has
          turned away, shut down or evicted
        name: pod_again
        namespace: ''
      - description: Restart a kube\-proxy that has a stale view of the API
        name: proxy_relist
        namespace: ''
      - description: Check that the nodes have the earlier runs which the operator
          has named
        name: run_names
        namespace: ''
      - description: Stop a whole cluster in order, and switch its machines off
        name: shutdown
        namespace: ''
      - description: Give a new token to the Secrets whose service account key is
          lost
        name: stored_token
        namespace: ''
      - description: Test the change of an interrupted trial, and take it back unless
          it has helped
        name: trial_close
        namespace: ''
      - description: Delete a VolumeAttachment that does not tell the truth about
          a living node
        name: volume_attach
        namespace: ''
      - description: Let the kubelet release or mount a volume that is stuck on its
          node
        name: volume_release
        namespace: ''
    plugins:
      lookup:
        - description: A setting that names a place on the control machine, as the
            playbooks use it
          name: place
          namespace: null
    release_date: '2027-01-08'
