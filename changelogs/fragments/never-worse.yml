---
minor_changes:
  - host - a control plane node whose ``/etc/kubernetes`` was deleted is one finding, ``host.directory_lost``, with the repair ``directory_restore``.
bugfixes:
  - repairs - a running kubelet, container runtime, etcd or control plane component is not restarted while it lacks something to start.
  - config_revert - a change to a running component is taken back if its findings stay.
security_fixes:
  - pki - no file is written into a directory. A ``super-admin.conf`` that is one gets no key, and the finding names the pod that mounts it.
