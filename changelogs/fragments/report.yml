---
major_changes:
  - >-
    report - it begins with what is broken in plain words, what that means for the applications, and the command to run next: in the terminal, in
    ``report.html`` and ``report.md``, and as ``summary`` in ``report.json``. It ends with all that is left for you to do, also after a healthy run.
breaking_changes:
  - >-
    report - the terminal report has another order and other headings. ``No problems found``, ``To repair it`` and ``Functions of the cluster`` are gone,
    and ``report.md`` begins with the cluster's state instead of the verdict. ``Verdict:`` is the last line of every report. If a script of yours reads
    other lines, let it read ``report.json`` or the output of ``--json``.
  - >-
    check-reboot - the answer for the cluster is ``would not come back`` if no node that runs applications would come back with its pods' volumes.
    Before, only the nodes' answers said so. The exit code is 2, as it was.
minor_changes:
  - >-
    report - a problem is described once. ``--check`` and a run that repairs nothing print one report instead of two, and the run after a preview
    does not repeat the preview's problems and plan.
  - >-
    report - a diagnosis shows the Kubernetes version, the first expiry of a certificate, the fullest disk, and which of your own checks have passed.
  - >-
    report - work that a repair leaves to you, such as ``--patches`` at the next ``kubeadm upgrade``, is listed under ``Left for you to do``, and as
    ``to_do`` of that step in ``report.json``.
  - report - ``see`` names a page of the manual by its short path, and one line at the end says where the manual is installed.
bugfixes:
  - diagnose - with ``--evidence``, the report says where it was saved.
  - check-reboot - the next step for a problem of the next boot no longer sends you to today's journal.
