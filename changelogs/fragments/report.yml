---
minor_changes:
  - The report has whole sentences at the width of the terminal, says what each consent means, and repeats nothing of the plan at the
    end of a run. Log lines are printed without their prefixes and IDs.
  - With ``--check``, the report says what a run should clear, what only the run can show, and what would be left. Only the last
    counts for the verdict and is in ``findings`` of ``report.json``; the rest is in ``expected``.
  - The page ``report.html`` shows the nodes by layer, their versions and the etcd members. ``refs`` of a finding are its runbooks.
  - The playbook ``runs.yml`` prints one table for each run.
bugfixes:
  - A repair that an earlier step makes possible is part of the plan, and no longer listed as refused.
  - The command that undoes a run is only printed if it would undo something.
