---
minor_changes:
  - A component that does not run is reported with the reason, and with the file and line of its configuration that it is about.
  - A cause is listed before its consequences, and has their severity.
  - New finding ``pki.certs_copied``, for a control plane node that has the certificates of another.
bugfixes:
  - A containerd that does not start with its configuration is no longer said to use its defaults.
