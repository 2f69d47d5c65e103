---
minor_changes:
  - nodes - a control plane node that has registered anew gets the label and the taint of kubeadm back, whatever restarted its kubelet
    (``node.role_lost``, ``node_mark``).
  - rbac - the role and the binding of CoreDNS are recreated while CoreDNS runs with the service account that needs them.
  - edits - if an ``ExecCondition``, ``ExecStartPre`` or ``ExecStartPost`` fails, or an ``EnvironmentFile`` is missing, ``config_revert``
    changes only that line.
bugfixes:
  - kubelet - a start that must fail no longer runs before the repair of its cause, and a cause that a failed start shows is repaired in
    the same run.
  - apiserver - a repair that meets an API server or a kubelet in the middle of a restart waits for it, and goes on.
  - report - after a run that has solved nothing, the next step says what has failed or was not tried, instead of "Run the planned repairs".
