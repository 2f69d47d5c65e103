---
minor_changes:
  - recovery - after a shutdown, it waits for late machines and for the workloads that ran before. ``kuberevive_boot_seconds`` sets the time for the machines.
  - scheduled jobs - ``scheduled_renewal_recover_at_boot`` adds a recovery without consents whenever the control machine boots.
  - scheduled jobs - a job can have several ``attempts``.
