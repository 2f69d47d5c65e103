---
minor_changes:
  - A Ready node on which pods cannot start is critical, with the kubelet's reason (``kubelet.pods_stuck``, ``node.essential_pod_down``,
    ``node.takes_no_pods``). An application's own crash or wrong image is not reported.
  - If the unpacked layers of containerd were deleted, ``runtime_database`` gives it a new store with the images of its pods.
  - The verdict counts against the nodes of the cluster, and names those that were not inspected (``not_in_inventory`` in ``report.json``).
    One that is not Ready is a warning (``node.unlisted_not_ready``).
bugfixes:
  - With containerd and Docker, ``upgrade_undo`` is also offered while the pull of the new image hangs.
  - An API server that rejects anonymous health requests does not count as working while its etcd is down.
  - Control plane nodes that each run an etcd of their own are critical, and the report shows how the clusters differ.
  - An empty cluster is no longer healthy if its CA is less than an hour old, and no kubelet is registered with it. An etcd whose data is in no
    volume, or was deleted while it runs, is critical (``etcd.data_not_kept``).
