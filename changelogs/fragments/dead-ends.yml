---
major_changes:
  - A damaged database of etcd is salvaged from its whole pages and its write-ahead log. The report says what is saved and what is lost.
  - With ``pki.old_keys`` or ``pki.new_keys``, a cluster whose CA was made anew or lost returns to a copy of it, or moves to new keys.
  - The only control plane node, or with ``host.addresses_move`` the whole cluster, can be moved to new addresses, also by
    ``restore-cluster.yml``. Other nodes and the ConfigMaps follow.
minor_changes:
  - "``pki.ca_renew_same_key`` also renews a CA that has expired."
  - There is a way on, with consent, after a failed join, after a restore on each node alone, for a ``--data-dir`` outside its volume, and if
    no data of etcd is left.
  - A snapshot that is cut off can be salvaged, too, with the consent ``etcd.snapshot_damaged``.
  - A Docker that hangs at its start or starts no container because of its database of networks is repaired, and so is one that has lost a
    layer of an image or of a container. A failing file system is named as the cause of pods that do not start.
  - The image of kube-proxy, CoreDNS or the network plugin is copied from another node if it cannot be pulled.
  - The kubelet's record of an interrupted pull does not block a copied image.
  - The Python package google-crc32c is a new dependency.
bugfixes:
  - A renewal of certificates is no longer refused while the API server restarts again and again because its etcd is down.
  - An etcd member whose write-ahead log or database has a record that cannot be decoded counts as one with lost data, and so does an only
    member whose log ends before its database. They were only reported as unreachable.
