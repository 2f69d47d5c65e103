---
bugfixes:
  - >-
    A healthy cluster of another patch release than the recorded one, such as 1.24.3, 1.33.4 or 1.34.3, no longer gets a critical finding
    and a repair for roles or bindings that it never had. They are missing only with evidence that the cluster had them or needs them.
  - >-
    A lost ``admin.conf`` of the only control plane node gets the group that has rights in the cluster, also if the package kubeadm is
    newer than the cluster or not installed.
