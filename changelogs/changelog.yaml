---
ancestor: null
releases:
  1.0.0:
    changes:
      breaking_changes:
        - Alerts are renamed; each name begins with ``Kuberevive``. ``CertificateEnding``,
          ``ClientCertificateEnding``, ``KubeletCertificateEnding`` and ``ServingCertificateEnding``
          now end in ``Expiring``. ``EtcdMemberCutOff`` is ``EtcdMemberIsolated``,
          ``EtcdMemberGone`` is ``EtcdMemberMissing``, ``NobodyLeads`` is ``ControllerNoLeader``,
          ``NotWatched`` is ``TargetMissing``, ``RbacObjectsFell`` is ``RbacObjectsDecreased``,
          and ``RbacObjectsGone`` is ``RbacObjectsMissing``.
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
        - 'The repair modules no longer have the options ``at``, ``member_id``, ``initial_cluster``,
          ``csr``, ``cert``, ``now``, ``seen``, ``again``, ``api``, ``did`` and ``request``,
          nor the results ``request``, ``seen``, ``api`` and ``missing``. ``step_failed``
          has lost ``step`` and ``result``, and ``show: findings`` of ``judge`` is
          now ``show: diagnosis``. The roles no longer have a task file for each repair.'
      known_issues:
        - A playbook can hang if its output is closed early, as by ``| head``. Redirect
          it to a file instead.
        - '``--check`` still lists ``node.not_ready`` for a node whose stopped kubelet
          the run would start.'
      major_changes:
        - 'Backups: overwritten files stay on the node, and ``runs`` lists them. ``rollback``
          undoes a renewal of certificates, and some other repairs if you name them.'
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
        - 'Your own playbooks: each repair is also a module. ``ansible-doc -t module
          -l kuberevive.cluster`` lists them.'
        - 'etcd: lost members are replaced one at a time, alarms are repaired, and
          a lost quorum is restored with your consent. ``restore-etcd`` restores a
          snapshot. External etcd is not inspected or repaired.'
      release_summary: The first release. ``diagnose`` reports the problems of a cluster
        over SSH, root causes first, also while the API server is down. If a vital
        check has no result, the verdict is ``not proven healthy``. ``recover-power-loss``
        repairs all problems in order of dependency and verifies the result with test
        pods. ``--check`` shows the plan. Smaller playbooks repair one layer. The
        porting guide is for those who used a checkout of 0.1.0.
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
      bugfixes:
        - A containerd that does not start with its configuration is no longer said
          to use its defaults.
        - A file that was edited by hand is no longer replaced with that of another
          node unless you allow ``config.revert``. Files that are missing, empty or
          cut off are still restored without asking. The same holds for an invalid
          encryption configuration that is not empty.
        - A lost etcd member that runs as a unit no longer starts on an empty directory
          when its full disk is cleaned up.
        - A recreated ``admin.conf`` gets the group that has rights in the cluster,
          whichever version of kubeadm is installed.
        - A recreated ``kubeadm-config`` keeps ``dns.disabled``.
        - A renewal no longer shortens a certificate that was valid for more than
          a year.
        - A renewal of certificates is no longer refused while the API server restarts
          again and again because its etcd is down.
        - A repair that an earlier step makes possible is part of the plan, and no
          longer listed as refused.
        - A restarted scheduler or controller manager that logs ``Unauthorized`` no
          longer counts as repaired.
        - An API server that rejects anonymous health requests does not count as working
          while its etcd is down.
        - An empty cluster is no longer healthy if its CA is less than an hour old,
          and no kubelet is registered with it. An etcd whose data is in no volume,
          or was deleted while it runs, is critical (``etcd.data_not_kept``).
        - An etcd member whose write-ahead log or database has a record that cannot
          be decoded counts as one with lost data, and so does an only member whose
          log ends before its database. They were only reported as unreachable.
        - Control plane nodes that each run an etcd of their own are critical, and
          the report shows how the clusters differ.
        - Diagnoses are correct on machines with memory pages of 64 KiB, and find
          the latest errors in the logs of systemd before 254.
        - Every module rejects an unknown option. Before, ``do`` or ``part`` beside
          ``step`` was ignored, and the whole repair was run.
        - Healthy clusters are no longer reported as broken if their patch release
          has other default roles, or if etcd has authentication enabled or no JSON
          gateway.
        - Members of etcd on workers count for the quorum, and a working member outside
          the inventory is not offered for removal.
        - 'Names of 0.1.0 work again: ``side_by_side`` in jobs.yml, finding codes,
          the options and results of ``judge``, ``step_failed`` and ``encryption_proof``,
          and the task files of the roles. A second file of rules has its alert names.
          See ``docs/compatibility.md``.'
        - One node's loopback or own address is no longer written into ``cluster-info``,
          ``kubeadm-config`` or the kubelets' ConfigMap.
        - The command that undoes a run is only printed if it would undo something.
        - The kubelet no longer kills etcd during a long defragmentation, and a full
          disk is cleaned up far enough for a new etcd member.
        - The manual no longer promises that ``rollback.yml`` undoes a whole run,
          or that everything irreversible needs a consent. ``docs/undo.md``, the catalogue
          and each runbook say which repairs can be undone.
        - What could not be read completely or in time (a list of the API, a hash,
          a snapshot, an etcd database) is reported as such. It no longer counts as
          missing, healthy or damaged.
        - With containerd and Docker, ``upgrade_undo`` is also offered while the pull
          of the new image hangs.
        - '``rollback.yml`` undoes runs of 0.1.0. It used to say that their files
          had been changed since, and did not see their renewal of certificates.'
        - firewall_open - also opens the ports if the rule that closes them is in
          a chain that the first one leads to.
      known_issues:
        - A misspelt key in the configuration of containerd is not always repaired.
        - A problem that only shows after its layer was repaired needs another run.
          After a power cut that damaged files, expect several runs.
      major_changes:
        - A damaged database of etcd is salvaged from its whole pages and its write-ahead
          log. The report says what is saved and what is lost.
        - The only control plane node, or with ``host.addresses_move`` the whole cluster,
          can be moved to new addresses, also by ``restore-cluster.yml``. Other nodes
          and the ConfigMaps follow.
        - With ``kuberevive_backup_key``, repairs take lost keys, manifests, settings
          and, with consent, the data of etcd from that backup. ``restore-cluster.yml``
          restores a cluster that has lost all its control plane machines.
        - With ``pki.old_keys`` or ``pki.new_keys``, a cluster whose CA was made anew
          or lost returns to a copy of it, or moves to new keys.
        - With the consent ``node.rebuild=HOST``, a worker, master or etcd host that
          was reset or installed again joins the cluster again.
        - '``backup.yml`` makes an encrypted backup of etcd and of the files of each
          host, in a directory or in S3, and proves it with a trial etcd. ``list-backups.yml``
          and ``verify-backup.yml`` go with it. ``scheduled_renewal_backup`` adds
          a daily job, with a metric and an alert.'
        - '``pip install``, pipx and uv install the collection, Ansible, ``kuberevive-run``
          and the new command ``kuberevive``. ``kuberevive diagnose root@HOST`` finds
          the other nodes by itself. On a terminal, ``kuberevive recover`` shows its
          plan and asks first.'
      minor_changes:
        - A Docker that hangs at its start or starts no container because of its database
          of networks is repaired, and so is one that has lost a layer of an image
          or of a container. A failing file system is named as the cause of pods that
          do not start.
        - A Ready node on which pods cannot start is critical, with the kubelet's
          reason (``kubelet.pods_stuck``, ``node.essential_pod_down``, ``node.takes_no_pods``).
          An application's own crash or wrong image is not reported.
        - A cause is listed before its consequences, and has their severity.
        - A component that does not run is reported with the reason, and with the
          file and line of its configuration that it is about.
        - A consent is only asked for if the repair could then run; otherwise the
          report names the obstacle.
        - A damaged etcd member with more than 1 GiB of data is replaced without consent,
          too, if the quorum has its history.
        - A diagnosis says when the last proven backup was made.
        - A run no longer waits if nothing was repaired and nothing is starting, nor
          for a unit that exits at once. It skips steps whose prerequisite has failed
          or was refused, and says so.
        - A snapshot that is cut off can be salvaged, too, with the consent ``etcd.snapshot_damaged``.
        - Clusters without ``admin.conf``, CAs with a key called ``ca-key.pem``, etcd
          with ``--config-file``, and load balancers on each node are handled.
        - Every report of a cluster that is not healthy ends with the next step and
          its command.
        - If the unpacked layers of containerd were deleted, ``runtime_database``
          gives it a new store with the images of its pods.
        - Large etcd members are also compared in ``recover-power-loss.yml``, and
          within a day after a member has started. If that cannot be finished, the
          cluster is not proven healthy, and the exit code is 2.
        - New finding ``pki.certs_copied``, for a control plane node that has the
          certificates of another.
        - 'New variables: ``kuberevive_time_factor`` multiplies all time limits, ``kuberevive_fresh_snapshot``
          names an etcd snapshot of your own, and ``kuberevive_etcd_compare`` compares
          the data of the etcd members at any size.'
        - 'On a node with a problem, the report shows what changed shortly before:
          files, packages and boots, with a short diff against the last configuration
          that worked, a backup or a healthy peer. Secrets stay on the node. ``report.html``
          has a timeline, and ``report.json`` the new key ``changes``.'
        - Repairs work with gigabytes in etcd, and diagnoses with thousands of Nodes,
          roles and signing requests. Long work shows its progress, and goes on while
          it makes some. ``docs/limits.md`` has all limits.
        - SELinux labels are restored after a file is written.
        - The Python package google-crc32c is a new dependency.
        - The Python package pyrage is a new dependency. Only backups need it.
        - The directory of a run on a node names its format. One of a newer version
          is neither undone nor removed.
        - The image of kube-proxy, CoreDNS or the network plugin is copied from another
          node if it cannot be pulled.
        - The inventories of Kubespray, kubeasz and their like work as they are, and
          a host may be in several groups. ``kuberevive_control_plane_groups``, ``kuberevive_worker_groups``
          and ``kuberevive_etcd_groups`` name other groups; the lookup ``hosts`` lists
          their hosts.
        - The kubelet's record of an interrupted pull does not block a copied image.
        - The lab takes Kubernetes from conda-forge, so ``make demo`` and ``make test``
          no longer compile it. Both use the new profile ``v1.31``. There are profiles
          from 1.18 to 1.37; ``legacy`` is now 1.20.1. ``make unit`` needs only Python.
        - The module ``judge`` now connects to nodes with a problem, and to a peer
          of each, to read their configuration. It changes nothing there.
        - The new repair ``config_revert`` takes back a bad edit of a manifest, a
          unit, or the configuration of the kubelet or the container runtime, also
          on a single control plane node. Its consent ``config.revert`` shows the
          diff. If the component does not come up, the files are restored.
        - The page ``report.html`` shows the nodes by layer, their versions and the
          etcd members. ``refs`` of a finding are its runbooks.
        - The playbook ``runs.yml`` prints one table for each run.
        - The playbooks ``repair-host.yml`` and ``repair-access.yml`` are named after
          all that they repair; their former names keep working.
        - The report has whole sentences at the width of the terminal, says what each
          consent means, and repeats nothing of the plan at the end of a run. Log
          lines are printed without their prefixes and IDs.
        - The verdict counts against the nodes of the cluster, and names those that
          were not inspected (``not_in_inventory`` in ``report.json``). One that is
          not Ready is a warning (``node.unlisted_not_ready``).
        - The wheel ``kuberevive`` replaces the wheel ``kuberevive_run``. Uninstall
          that one first, because both contain ``kuberevive-run``.
        - There is a way on, with consent, after a failed join, after a restore on
          each node alone, for a ``--data-dir`` outside its volume, and if no data
          of etcd is left.
        - Variables can be written as text, such as ``-e kuberevive_allow=a,b`` or
          ``-e kuberevive_renew_within=90d``. A value that cannot be read stops the
          run at its start. A misspelt variable or consent is named, with the right
          one.
        - With CRI-O, images are copied and pinned by podman. Dual-stack clusters
          are handled; ``host.ipv6_forward_off`` is new.
        - With ``--check``, the report says what a run should clear, what only the
          run can show, and what would be left. Only the last counts for the verdict
          and is in ``findings`` of ``report.json``; the rest is in ``expected``.
        - '``etcd.unit_damaged`` names a lost or cut unit or environment file of etcd.'
        - '``pki.ca_renew_same_key`` also renews a CA that has expired.'
        - etcd on workers or on machines of its own is inspected and repaired, and
          its certificates are renewed. ``make-inventory`` finds such hosts. ``host.role_differs``
          and ``etcd.hosts_unlisted`` say where the inventory and the machines disagree.
        - 'jobs.yml accepts numbers in quotes, units (``time_limit: 2h``, ``min_free_mb:
          2GB``), and text in place of a list.'
      release_summary: Kuberevive works on large clusters and on those of other installers,
        makes and restores backups, and takes back bad edits. With a single control
        plane node and no backup, it salvages the database of etcd, renews or replaces
        the CAs, and moves the cluster to new addresses. To upgrade, install the new
        Python dependencies too (``docs/install.md``).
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
