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
