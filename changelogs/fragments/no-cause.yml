---
minor_changes:
  - >-
    report - a run that finds no cause says so on one screen, with what fails, what was ruled out, and the log lines that began with the
    failure. It saves its evidence, also in a diagnosis; ``kuberevive_evidence=false`` turns that off. ``report.json`` has the field ``no_cause``.
  - waiting - a run stops waiting after 45 seconds without measured progress, or 90 after a repair, unless a back-off has yet to end.
bugfixes:
  - report - a longer time limit is only advised while something is seen to advance.
  - pods - an error of several lines keeps the line that names its cause.
  - >-
    config_revert - an edit of the container runtime, or of an API server that works, is only offered back if an error points at it.
  - network_pod - the pod of a network plugin that keeps exiting is no longer offered for deletion.
