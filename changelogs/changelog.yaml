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
  1.2.0:
    changes:
      bugfixes:
        - addons - an IPv6 server in the kubeconfig of kube-proxy is tried, and replaced
          whole.
        - apiserver - a webhook whose pods could not be read is no longer said to
          have no ready pod.
        - apiserver - after a dead webhook is ignored, the rejected pods are created
          at once, not up to 17 minutes later.
        - apiserver - an aggregated API that does not answer is a consequence of a
          broken pod network or add-on, not a second root cause.
        - apiserver - the probes of a hardened API server are also repaired if the
          kubelet restarts it just then.
        - backup - S3 uploads have the checksums that Object Lock needs, and parts
          of equal size.
        - backup - ``kuberevive list-backups`` needs no inventory.
        - backup - a manifest is not restored from the backup of another patch release,
          nor with ``--force-new-cluster``.
        - backup - a restore drill or a clone in the same location does not remove
          or replace the backups of the original. Backups of 1.1.0 do not record their
          machines, so they stay until you delete them.
        - backup - a restore starts Kubespray's etcd for events again, empty. The
          proof names any other etcd of ``--etcd-servers-overrides``, and each file
          of settings that was left out.
        - backup - an archive has all settings of the container runtime, keepalived,
          haproxy and nginx, and the files that they name, such as ``cri-base.json``,
          ``certs.d`` and check scripts. Make a new backup, because those of 1.1.0
          lack them.
        - backup - the trial of a snapshot above 2 GiB no longer exceeds the default
          quota of etcd.
        - canary - DNS is tested correctly on nodes with uutils.
        - canary - a network policy excuses a failure only if one applies to the pod.
          The name of the network plugin is no excuse.
        - certificate report - a host of an external etcd that has no kubelet is no
          longer reported as unknown.
        - command - on a terminal, it asks for a consent even if no other repair is
          due.
        - config_revert - a change to a running component is taken back if its findings
          stay.
        - diagnose - the pods of a node are also judged if the name of the API server
          has several addresses.
        - diagnose - the reason why systemd cannot start a program is also found if
          journald has not assigned that message to the unit.
        - encryption - Kubespray's configuration file, with mode 0640 and the group
          ``kube-cert``, is no longer reported as exposed.
        - encryption - a record that is rewritten directly in etcd keeps its lease.
        - etcd - a database that could not be read to its end stays a source of a
          restore, and is read again.
        - etcd - a salvage also keeps encrypted volumes and workloads from being deleted
          (aescbc, aesgcm, secretbox, KMS).
        - etcd - a salvage replaces a value that does not parse with its copy in the
          log, or lists it as a loss.
        - etcd - a salvage reports the losses behind the end of a write-ahead log
          that is cut off.
        - etcd - a snapshot of a database file that lacks its last pages fails with
          that reason, instead of filling the node's memory.
        - etcd - a snapshot without a checksum is examined for damage before it replaces
          the data of a running cluster.
        - etcd - a whole snapshot is preferred to a damaged database whose salvage
          ends before that snapshot.
        - etcd - backups and restores work if ``/var`` or the disk of etcd is mounted
          with ``noexec``.
        - etcd - if the write-ahead log of the last member ends before its database,
          the quorum is restored from that database.
        - etcd - on nodes with uutils, copies to other nodes and the data for a salvage
          are complete, and the revision of a large database is read in time.
        - etcd - the zeros in the bitmap of Service addresses no longer make a whole
          database or snapshot look damaged.
        - host - ``host.bridge_unfiltered`` is critical if the node's pods use a bridge
          and kube-proxy runs, because Services then fail.
        - host - a log that causes DiskPressure is found also after the kubelet has
          deleted images.
        - host - a unit that systemd calls disabled although ``multi-user.target``
          starts it, as on Flatcar, is neither reported nor enabled.
        - host - swap with ``noauto``, with a masked unit or with a masked ``swap.target``
          does not count as on at boot.
        - image_copy - an image that no other node has no longer keeps the other images
          from being copied.
        - image_copy - on containerd, images are found if a pod names them with both
          a tag and a digest, or without a registry or a tag.
        - keys - nodes encrypt keys for the transfer with RSA-OAEP, which OpenSSL
          also allows in FIPS mode.
        - kubelet - Kubespray's ``kubelet-config.yaml`` is not compared with the ConfigMap
          ``kubelet-config``, which lacks Kubespray's settings.
        - kubelet - a repair also restarts a kubelet that has reached systemd's start
          limit.
        - kubelet - its version is also known while no API server answers, so a lost
          manifest comes from the backup, not from kubeadm's defaults.
        - kubelet - masked drop-ins, flags with underscores and relative paths are
          read as systemd and the kubelet read them.
        - modules - ``phases`` of ``judge`` and ``also`` of ``run_undo`` accept text
          such as ``a,b``.
        - modules - the text ``false`` is no longer true for ``pack`` of ``evidence``
          and ``wait`` of ``encryption_proof``.
        - network - an error in an additional network of Multus counts as the pod's
          own.
        - network - if containerd looks for CNI programs in another directory than
          they are in, as Debian's does, the finding says so.
        - network - the way from the control plane to the kubelets is also tested
          with Kubespray's order of address types.
        - node_rebuild - a virtual IP on ``lo``, on a VRRP interface or beside a node's
          own /32 is not replaced with the address of the new node.
        - pki - a cluster with kube-vip no longer stays down after its expired certificates
          were renewed. The new finding ``pki.virtual_ip_lost`` names the cause, and
          a kube-vip that holds no address is restarted without consent.
        - pods - all repairs evict pods one by one, within their disruption budgets.
          Storage drivers and pods with local data are only named, also in kube-system
          and by ``network_pod``.
        - rbac - a malformed ``--service-cluster-ip-range`` on one API server no longer
          keeps ``kubeadm_config`` from being planned.
        - recover - on nodes with uutils, saving or restoring a link leaves the mode
          of its target alone, and saved files keep their mode.
        - repairs - a configuration, unit or manifest of another node is not used
          if it names a file that this node lacks.
        - repairs - a running kubelet, container runtime, etcd or control plane component
          is not restarted while it lacks something to start.
        - report - "still starting" is only said while something makes progress; a
          young failure is "not proven yet".
        - report - a wrapped error is shown by its innermost cause, and no manifest
          is blamed for a runtime without runc.
        - report - if a repair lacks a backup, the next step is the command that restores
          it.
        - runtime - a containerd without its CRI plugin is also found if the kubelet
          has kept running.
        - 'settings - booleans and numbers are read in every spelling that YAML and
          Go flags allow. Swap stays on a node with Kubespray''s ``failSwapOn: False``.'
        - verify - a run waits for a kube-proxy or network agent that is still starting,
          also if all functions work already.
      major_changes:
        - diagnose - tests the pod network, a Service, DNS and logs from running pods,
          with questions that only read. A failure is critical.
        - recover - always ends with canaries, which also prove volumes and garbage
          collection, and repairs what they reveal.
        - report - a table says whether each function of the cluster works, fails
          or was not tested (``functions`` in report.json).
      minor_changes:
        - addons - if DNS, kube-proxy, the network plugin, a storage driver, a virtual
          IP or metrics fail, the finding names the line of a ConfigMap, the field
          of a workload or Service, or the last words of a pod. ``object_change``
          corrects the object with the consent ``object.change=OBJECT``.
        - address_move - the report names the ConfigMaps and workloads that still
          have the old address, such as those of Cilium and Calico.
        - apiserver - an APIService whose Service is gone is deleted with consent.
        - backup - on a terminal, ``kuberevive backup`` offers to make the key.
        - backup - the question before a restore names other plausible backups, such
          as the last one before a mass deletion.
        - diagnose - ``kuberevive_checks`` in the inventory adds your own checks,
          each a command or a pattern for a log. Their findings begin with ``site.``,
          and count in the reports, the exit code and the metrics.
        - etcd - a restore after which Kubernetes may delete objects, for example
          because their key is missing, needs the further consent ``etcd.objects_unprotected``.
        - etcd - if a salvage loses any change, all volumes get the reclaim policy
          ``Retain``. The label ``kuberevive-reclaim-policy`` has the earlier policy
          of those whose claim is not lost.
        - etcd - the consent ``etcd.start_empty`` includes CoreDNS and kube-proxy.
        - host - ``free-disk-space.yml`` and ``repair-host.yml`` also make the repairs
          of controllers, so that pods start again at once.
        - host - a control plane node whose ``/etc/kubernetes`` was deleted is one
          finding, ``host.directory_lost``, with the repair ``directory_restore``.
        - inspection - if sudo demands a terminal (``requiretty``), the report names
          the line for sudoers.
        - modules - Ansible's validator checks the types of options, and that required
          ones are given, before anything is done.
        - modules - the examples use the results.
        - network - ``firewall_open`` also opens the UDP port of the network plugin's
          VXLAN or Geneve tunnel.
        - network - a CNI file that shadows the right one, has a wrong subnet or belongs
          to a removed plugin is named. ``network_revert`` corrects it with the consent
          ``config.revert``.
        - network - a VXLAN tunnel that sends from an earlier address of its node
          is found, and repaired with the consent ``network.open_path``.
        - network - a failed connection is followed through the interfaces, routes,
          sysctls, tunnels and firewall rules of both nodes (``network.packets_lost``,
          ``network.service_rules_missing``). The repair ``packet_path`` opens the
          path with the consent ``network.open_path``.
        - network - a failing connection is followed the way that its client goes.
          The report names the proxy variable, line of ``/etc/hosts``, balancer backend
          or ``clusterDNS`` at which it ends, and draws the path. The consent ``config.connection``
          corrects that setting.
        - nodes - Pending and evicted pods are shown by their reason, as are denied
          pods and stuck namespaces.
        - nodes - any pod of a DaemonSet that stays down is a warning, and a CSI driver
          that is not registered is a finding.
        - nodes - cordons and taints that leave pods no node are critical, and are
          removed with consent for each node.
        - pki - the new repair ``static_pod_restart`` restarts static pods that mount
          a renewed certificate, one node at a time, with the new consent ``pki.loaded_before_renewal``.
        - pods - the consents for a new CA or new keys only replace the pods of kube-proxy
          and CoreDNS. The report then lists the other pods, which need the new consent
          ``addon.replace_pods``.
        - report - what a run keeps on a node is called saved files. Only the encrypted
          archive is called a backup; keys and consents keep their names.
        - roles - each README lists all repairs of the role.
        - ssh - a run warns if the SSH plugin of ansible-core does not allow streaming.
      release_summary: A cluster is healthy only if its pods start, reach each other
        and resolve names. Kuberevive finds and repairs faults of the pod network,
        of add-ons and of scheduling, and runs your own checks. It is tested with
        Cilium, flannel's VXLAN, a CSI driver, and Debian 13 with uutils. After the
        upgrade, make a new backup, because those of 1.1.0 lack some settings. A diagnosis
        may now end with exit code 2 on a cluster that 1.1.0 called healthy, if a
        function fails or no pod can be asked. Replacing pods other than those of
        kube-proxy and CoreDNS after a new CA or new keys needs the new consent ``addon.replace_pods``.
      security_fixes:
        - config_revert - a guess only changes settings that are known to be harmless,
          so it cannot weaken authentication, authorization, admission, audit or TLS.
          An older backup or another node no longer takes back a hardening that the
          component does not complain about.
        - pki - no file is written into a directory. A ``super-admin.conf`` that is
          one gets no key, and the finding names the pod that mounts it.
        - repairs - the errors of other tools in a failed or refused step are redacted.
        - report - diffs, quoted log lines and incident logs pass through one redactor.
          It also hides passwords with any character in URLs, paths and queries of
          URLs, arguments of unknown programs, and secret settings that are numbers,
          lists or maps.
        - runtime - a configuration with a secret in a URL, a header or a setting
          that is commented out stays on its node.
        - secrets - ``kubeadm-config``, the manifests from which it is reconstructed,
          and generated manifests leave a node encrypted. That needs ``openssl``.
          A change of ``kubeadm-config`` shows in no process list.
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
      bugfixes:
        - addons - a correction of the Corefile changes only the bad word or brace,
          and never drops a zone, a record, an acl or a working name server.
        - addons - a revision or ConfigMap with which another pod is ready is not
          blamed or rolled back for the failure of one node, and the template of a
          storage driver with a ready pod is never edited.
        - addons - a team's own workload that is called coredns is no longer taken
          for the cluster's DNS.
        - addons - kube-proxy gets the server of the kubelets also if only the workers
          cannot use the one in its ConfigMap.
        - addons - the warning with which calico-node ends is named as its error,
          and a rejected login is not blamed on its image.
        - addons - with NodeLocal DNS, a deleted Service of DNS, its missing TCP port,
          and an outdated address in the cache's Corefile are found and repaired.
        - apiserver - a repair that meets an API server or a kubelet in the middle
          of a restart waits for it, and goes on.
        - apiserver - a webhook whose pod is ready, but whose calls fail, can be ignored
          with consent.
        - canaries - the pod of a killed run is also deleted if it was never scheduled.
        - command - a yes in ``kuberevive recover`` only covers what was shown, on
          those hosts. If the run finds more, it asks again. A consent that is given
          by name in advance covers what it did before.
        - consents - each value of ``consent`` in report.json can be passed back as
          it is, also if it has several names or none.
        - edits - a guess only removes the entries of ``--feature-gates`` and ``--runtime-config``
          that the component rejects by name.
        - edits - an edit with which a component has since started a pod is no longer
          shown as a suspect, or offered for a revert.
        - firewalls - ``firewall_open`` removes its rules again if none of the failed
          connections is made with them.
        - host - ``ip_forward`` and ``bridge_netfilter`` outlast a sysctl file whose
          name sorts after their own. ``bridge_netfilter`` no longer claims to outlast
          a reboot if modprobe.d bans the module.
        - host - a right clock is no longer blamed because half of the nodes have
          a wrong one. A wrong clock explains a node that is not Ready, and the failures
          of etcd and the control plane.
        - host - buffers of log shippers, and an audit log on the standard output
          of kube-apiserver, are never freed. A lack of inodes or a full image disk
          empties no log.
        - host - ext4 is also known to be read-only on kernels that only say so in
          their log.
        - host - the logs that have filled a disk go before the history of others,
          nothing is deleted unless that can help, and the step fails if its finding
          stays.
        - host - under DiskPressure on a disk that has room, only the logs that the
          finding names are emptied, and a log that a program has open is refused
          with that program's name.
        - kubelet - a start that must fail no longer runs before the repair of its
          cause, and a cause that a failed start shows is repaired in the same run.
        - network - Calico's drops of unknown interfaces and tunnel peers are no longer
          blamed on a network policy.
        - network - ``firewall_open`` does not open etcd for workers, lists the rules
          that it skips, and keeps those that close a port on purpose.
        - network - ``packet_path`` and the commands for ufw and firewalld open only
          the needed port of a node for pods, instead of all ports.
        - network - a CNI file that the runtime does not use no longer gives the name
          of the bridge or a network of pods.
        - network - a bridge whose MTU was lowered gets that of its pods back.
        - network - a correction of a CNI file keeps the plugins that were chained
          into it. A chained plugin that fails is named.
        - network - a node's way to a load balancer outside the inventory is followed
          if other nodes reach it, as is the way on to a firewall of the control plane.
        - network - a port of BGP or Typha that is closed between two nodes is named.
        - network - a rule that a comment marks as deliberate, or that CrowdSec or
          SSHGuard manages, is named and not changed.
        - "network - an exception of ``packet_path`` skips only the blamed rule, which\
          \ moves into a chain ``KUBEREVIVE-\u2026``, so later rules stay in force."
        - network - an undo puts a firewall rule back beside its neighbours, tries
          every change, and fails with what is NOT taken back.
        - network - on an overloaded node, a question of a pod is no longer reported
          as unanswered because the programs that ask it started slowly.
        - network - with IPVS, a firewall that lets pods reach only the ports of the
          API and of DNS is found.
        - network - with IPVS, an exception in a firewall lets pods reach all Services,
          not only the two that were asked.
        - network - with iptables 1.8.7 or older, the ports and marks of newer rules
          are taken from ``nft``. Their absence had hidden a rule that drops.
        - network policies - Calico's policies in ``projectcalico.org/v3`` and ClusterNetworkPolicies
          are read, so what they deny is no longer a critical finding.
        - network policies - a policy excuses a failed question only if its rules
          can deny that question, so a global policy that allows everything no longer
          makes a node without a pod network healthy.
        - node - no taint or cordon is removed while an ordinary worker is down, and
          ``node.kubernetes.io/out-of-service`` is never removed.
        - pki - the name of the load balancer is added to a certificate of the API
          server that a kubelet refuses without it.
        - recovery - a kubelet or runtime whose fault did not show in its own phase
          is still started in the same run.
        - repairs - a change on trial is also taken back if it fails half-way, loses
          its connection or cannot be tested. Each part is tried, and the step says
          "NOT taken back" with what is left.
        - report - a step whose unit does not start quotes why systemd could not start
          the program.
        - report - after a run that has solved nothing, the next step says what has
          failed or was not tried, instead of "Run the planned repairs".
        - runtime - ``SystemdCgroup = false`` beside a kubelet with the driver systemd
          is found on real machines, and is critical.
        - runtime - a containerd that runs but does not answer is no longer called
          healthy, and is restarted.
        - runtime - a pause image that the kubelet has pruned is copied in the run
          whose canary lacks it.
        - verdict - a node whose pods get no answer or cannot be asked, a function
          that is excused and works nowhere, and a run in which no canary pod starts
          are ``not_proven`` (exit code 2) and no longer ``healthy``.
        - waiting - a run that has repaired nothing waits only while something advances,
          such as a boot, a pull or etcd loading its data. An error that repeats is
          never called "still starting".
        - 'webhooks - an ignored webhook only gets ``failurePolicy: Fail`` again after
          each API server has got an answer from it, and that is taken back if it
          breaks admission.'
        - webhooks - the error of a webhook in the log of a controller or a kubelet
          no longer counts as a failed connection to the API server.
      minor_changes:
        - addons - a request that is denied to an add-on leads to its missing default
          role, or with consent to a rule for that request.
        - backup - a run also names the last backup before a clear drop of objects,
          such as a deleted namespace.
        - consents - a question says how many pods will restart, and names Helm, Flux,
          Argo CD, the addon manager or an operator that will undo the edit. The end
          of the run names them again.
        - consents - each refusal and step in report.json has a ``bound_consent``,
          which allows only that repair, on that host, as it was shown.
        - diagnosis - the error that a running component or add-on keeps logging is
          followed to its cause. If nothing explains it, the error is in the finding's
          summary, and the next step shows that log.
        - edits - if an ``ExecCondition``, ``ExecStartPre`` or ``ExecStartPost`` fails,
          or an ``EnvironmentFile`` is missing, ``config_revert`` changes only that
          line.
        - encryption - an API server that has lost ``--encryption-provider-config``,
          as in an upgrade, gets it back with the consent ``apiserver.encryption_flag``.
          Key files are also searched where earlier manifests name them.
        - etcd - a salvage lists the large values that no checksum covers as ``unverified``.
        - host - a mount of a file server or of FUSE that does not answer is named
          (``host.mount_hangs``), and so is XFS that was shut down.
        - host - a wrong clock is set, together with the hardware clock, with the
          consent ``host.clock_set`` and if another node or a time server confirms
          the controller's time.
        - host - the consent ``host.delete_files`` lets a run free logs of applications,
          security logs, crash dumps and the only record of logins. Unless the disk
          is full, they no longer go without it.
        - host - the kernel's log and limits now explain a failure - OOM kills, I/O
          errors, blocked tasks, denials of AppArmor and SELinux, a missing module,
          a full conntrack or neighbour table, a full ``/run``, too few PIDs, files,
          keys or inotify instances, and the values that ``protectKernelDefaults``
          demands.
        - host - with consent, ``kernel_setting`` and ``unit_limit`` raise such a
          limit and ``module_load`` loads a blacklisted module, also after a reboot;
          ``run_enlarge`` enlarges ``/run``. containerd is restarted if it could not
          load its CRI plugin because of that limit.
        - inventory - ``kuberevive_accept`` accepts a known finding by its code and
          hosts, with a reason and an optional last day. The finding stays in the
          report, but starts no repair, raises no alert and changes no exit code.
        - lab - the layouts ``ipvs``, ``nftables`` and ``nodelocaldns`` have those
          modes of kube-proxy, and NodeLocal DNS.
        - network - ``firewall_open`` also opens the ports of BGP, Typha and WireGuard
          if the network plugin uses them.
        - network - ``network.address_taken`` names a Service that has the address
          of the API server, of etcd, of a kubelet or of the DNS. With consent, the
          address is taken off.
        - network - a failed connection is followed through IPVS, kube-proxy's nftables
          mode, reverse path filters, and from NodeLocal DNS to CoreDNS.
        - network - a flushed nftables table or IPVS table of kube-proxy is ``network.service_rules_missing``,
          and ``packet_path`` repairs it.
        - network - a node whose pods ask NodeLocal DNS, but that has no such cache,
          is named (``network.dns_cache_missing``). So is a deleted DaemonSet of the
          cache.
        - network - a node without ``nft`` or ``ipset`` lists its rules with the program
          of kube-proxy or calico-node, or the path names the missing program.
        - network - existing NodePorts are tried from another node (``node.node_port_closed``),
          and the forwarders of CoreDNS are asked (``addon.dns_forwarders_failing``,
          a warning).
        - network - if Calico lacks a route, a pod or a tunnel peer, a rule that closes
          the port of BGP or Typha is named.
        - network - large packets between pods of two nodes are tested. The finding
          ``node.large_packets_lost`` names the size that passes, and its cause names
          the rule or the interface.
        - network - with the consent ``network.open_firewall``, firewalld, ufw or
          nftables.service allows all that the cluster needs, also after a reboot.
        - network policies - after an excused failure, pods that no policy selects
          are asked.
        - node - a control plane node that has registered anew gets the label and
          the taint of kubeadm back, whatever restarted its kubelet (``node.role_lost``,
          ``node_mark``).
        - node - a node whose unrelated pods keep losing their sandbox, or being killed,
          is not healthy (``node.pods_killed``).
        - node - the repairs of pods and add-ons no longer need ``kubectl`` on a node.
        - rbac - the role and the binding of CoreDNS are recreated while CoreDNS runs
          with the service account that needs them.
        - reboot - ``check-reboot --repair`` (``repair-reboot.yml``) makes what works
          now last, and restarts nothing. Edits need the new consent ``boot.edit``.
        - reboot - ``check-reboot`` derives each node's state after its next boot
          from units, fstab, modules, sysctl files, saved firewall rules, the network's
          files, the hardware clock, and the settings, programs and images that a
          start needs.
        - reboot - ``kuberevive check-reboot`` (``check-reboot.yml``) says whether
          each node would come back after a reboot, and the cluster after a power
          cut. It finds webhooks, API addresses and registries that wait for themselves.
          With ``--limit``, it also says whether etcd keeps its quorum.
        - repairs - if a correction does not help alone, a second one for the same
          failure is tried together with it, also of another kind or on another node.
          Each needs its consent, and all are taken back unless they help together.
        - report - a repair ends with the number of ready workloads, and the reason
          of each one that is not ready (``workloads`` in ``report.json``).
        - report - a run whose repair only lasts until the next boot ends with the
          warning ``cold.repair_not_lasting``, which names ``check-reboot``.
        - report - the table of functions names the nodes on which a function is not
          proven; report.json has them in ``excused`` and ``unproven``.
        - runtime - if the kubelet and containerd have different cgroup drivers, the
          one that differs from the other nodes is corrected, with the consent ``runtime.cgroup_driver``.
        - scheduled jobs - ``scheduled_renewal_check_reboot`` adds a daily job, with
          the metric ``kuberevive_reboot_answer`` and the alert ``KubereviveWouldNotComeBack``.
        - speed - Python keeps the bytecode of the collection, so a run no longer
          compiles it anew.
      release_summary: '``check-reboot`` says before a power cut whether each node
        and the cluster would come back. Kuberevive finds and repairs faults of the
        kernel''s limits, of the clock, of cgroup drivers, and of firewalld, ufw and
        nftables, also with kube-proxy in IPVS or nftables mode. A known finding can
        be accepted in the inventory. After the upgrade, a run that 1.2.0 called healthy
        may end as ``not_proven``, with exit code 2, if a function was only excused
        or no canary pod started. Unless the disk is full, freeing the logs of applications,
        security logs and crash dumps needs the new consent ``host.delete_files``.
        A yes in ``kuberevive recover`` only covers what was shown.'
      security_fixes:
        - addons - keys in the configuration of FRR and similar programs (``key-string``,
          ``md5``) no longer leave the node.
        - site checks - the text of a command is no longer on a command line of the
          node.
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
          of the controller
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
