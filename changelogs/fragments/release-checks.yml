---
security_fixes:
  - >-
    secrets - ``kubeadm-config``, the manifests from which it is reconstructed, and generated manifests leave a node encrypted. That needs
    ``openssl``. A change of ``kubeadm-config`` shows in no process list.
bugfixes:
  - backup - a manifest is not restored from the backup of another patch release, nor with ``--force-new-cluster``.
  - runtime - a containerd without its CRI plugin is also found if the kubelet has kept running.
  - etcd - a whole snapshot is preferred to a damaged database whose salvage ends before that snapshot.
  - verify - a run waits for a kube-proxy or network agent that is still starting, also if all functions work already.
  - kubelet - its version is also known while no API server answers, so a lost manifest comes from the backup, not from kubeadm's defaults.
  - apiserver - the probes of a hardened API server are also repaired if the kubelet restarts it just then.
  - apiserver - after a dead webhook is ignored, the rejected pods are created at once, not up to 17 minutes later.
  - etcd - if the write-ahead log of the last member ends before its database, the quorum is restored from that database.
  - etcd - a snapshot of a database file that lacks its last pages fails with that reason, instead of filling the node's memory.
  - etcd - a database that could not be read to its end stays a source of a restore, and is read again.
