---
breaking_changes:
  - >-
    The compatibility promise now covers what the manual shows. The modules ``judge``, ``settle``, ``step``, ``step_failed``, ``preflight`` and
    ``run_end``, and the task files that a role's README does not list, are internal. In your own playbooks, use the roles and the repair modules.
removed_features:
  - >-
    The alert rules with the names of 0.1.0 (``extras/prometheus/names-0.1``) are gone. Load ``extras/prometheus/kuberevive.rules.yml``, and
    rename these alerts, which all begin with ``Kuberevive``, in your routes and silences. ``CertificateEnding``, ``ClientCertificateEnding``,
    ``KubeletCertificateEnding`` and ``ServingCertificateEnding`` now end in ``Expiring``. ``EtcdMemberCutOff`` is ``EtcdMemberIsolated``,
    ``EtcdMemberGone`` is ``EtcdMemberMissing``, ``NobodyLeads`` is ``ControllerNoLeader``, ``NotWatched`` is ``TargetMissing``,
    ``RbacObjectsFell`` is ``RbacObjectsDecreased``, and ``RbacObjectsGone`` is ``RbacObjectsMissing``.
  - >-
    The filter ``findings`` and the metric ``kuberevive_findings`` no longer know two former codes, nor ``alias_of``; a query with ``alias_of=""``
    still matches. Replace ``kubelet.serving_csr_strange`` by ``kubelet.serving_csr_unexpected``. Replace ``kubelet.restart_needed`` by
    ``kubelet.checkpoint_broken``, ``kubelet.config_missing``, ``kubelet.kubeconfig_missing``, ``kubelet.embedded_admin_credential`` and
    ``kubelet.client_cert_*``.
  - >-
    The roles of the layers no longer have ``tasks_from: step``, nor task files named after a repair, such as ``swap_off``.
    Call the repair's module, such as ``kuberevive.cluster.swap_off``.
  - The module ``step_failed`` no longer has the options ``step`` and ``result``. Drop them; it reads the failure that the rescue has caught.
  - "``python -m kuberevive_run`` no longer works with ``PYTHONPATH=roles/scheduled_renewal/files``. Use ``PYTHONPATH=src``."
  - "``lab/lab birth-objects`` is gone. Use ``lab/lab default-objects``."
