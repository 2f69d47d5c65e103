---
minor_changes:
  - >-
    Secrets in static pod manifests never leave the node.
  - >-
    No certificate is issued for a name or an address that another host uses.
  - >-
    An administrator's key is written to a file that others can write only with the consent ``pki.user_kubeconfig``.
  - >-
    Files that another component uses are not moved.
