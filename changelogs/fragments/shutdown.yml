---
major_changes:
  - >-
    Shutdown - ``kuberevive shutdown`` and ``shutdown.yml`` stop applications, volumes, storage, the control plane and etcd in order, and switch all
    machines off. Planned work first checks the next boot and makes a backup. With ``--within``, all is off before a deadline, without an API server.
    ``extras/ups`` has hooks for NUT and apcupsd.
