---
minor_changes:
  - >-
    Repairs work with gigabytes in etcd. Snapshots, etcd data and images are streamed, and long work goes on while it makes progress and
    shows bytes, percent and time left. ``docs/limits.md`` has all limits.
  - "``kuberevive_time_factor`` multiplies all time limits, for slow sites."
  - "``kuberevive_fresh_snapshot`` names an etcd snapshot of your own, which a repair takes instead of saving one."
bugfixes:
  - A snapshot that broke off or took too long is no longer reported as one with a wrong checksum.
  - A hash of an etcd member that did not come in time no longer counts as a difference, or as agreement.
  - The kubelet no longer kills etcd during a long defragmentation, and members are not defragmented where only a higher quota helps.
  - A full disk is cleaned up far enough for the etcd member that the same run replaces.
  - A restarted scheduler or controller manager whose pod logs ``Unauthorized`` no longer counts as accepted.
  - Logs of systemd units are read from their end also before systemd 254, where later errors were missed.
