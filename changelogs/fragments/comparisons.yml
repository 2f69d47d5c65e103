---
minor_changes:
  - >-
    reports - each run keeps its own reports in ``kuberevive-runs`` of the report directory, and says where. The last 30 runs stay.
    ``report.json``, ``report.html`` and ``report.md`` are still those of the latest run.
  - >-
    reports - a failure without a known cause lists the routes, mounts, webhooks and other things that differ from the last healthy run, or
    from working nodes.
  - >-
    host - a component that fails at a file or directory which was replaced under it is found (``host.file_outdated``) and restarted.
  - >-
    host - exhausted open files, memory mappings, mounts, namespaces, terminals, tasks of pods and local ports are found when an error names
    them. ``unit_limit`` also raises ``LimitNOFILE``.
bugfixes:
  - >-
    controllers - after a restore of etcd by hand, a cluster whose kubelets, kube-proxy or API servers saw no change was called healthy.
    They are now found and restarted. If that ends a pod with data, it needs the consent ``node.end_pods``.
  - etcd - a member that has skipped entries of its log is found by its revision, and replaced with consent.
