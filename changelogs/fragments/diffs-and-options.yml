---
minor_changes:
  - >-
    **Diffs.** ``--diff`` shows each file that a repair changes, or would change under ``--check``, instead of the findings that it resolves.
    Secrets are blanked on the node. In your own playbook, the callback ``operator`` says what a role or module would do, and prints the recap.
  - >-
    **Modules.** ``certs_renew`` has the option ``certificates``, ``kubelet_kubeconfig`` has ``server``, ``kubelet_credential`` has ``new_key``,
    ``etcd_stale_remove`` has ``members``, ``encryption_config_sync`` has ``source``, and ``rbac_objects`` has ``objects``. Each is also a variable.
  - >-
    **Documentation.** ``ansible-doc`` lists the variables and consents of each role, and marks the internal modules.
