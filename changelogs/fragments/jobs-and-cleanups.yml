---
breaking_changes:
  - "**Scheduled jobs.** A key without a value, such as ``notify:``, now inherits from ``defaults``. If a job used that to turn its notification off, write
    ``notify: {outcomes: []}``."
  - "**Scheduled jobs.** ``schedule-renewal`` now creates ``/var/lib/prometheus/node-exporter`` and lets the jobs write their metrics there. If you want no
    metrics, set ``scheduled_renewal_metrics_dir`` to an empty text."
minor_changes:
  - "**Manual.** ``docs/leftovers.md`` lists what can outlive a run, what finds it, and what ends it."
bugfixes:
  - "**Scheduled jobs.** A job keeps running after the clock has gone back, and with other files in ``artifacts/``."
  - "**Scheduled jobs.** The removal needs no option of the installation, takes the metrics and the access to their directory away, keeps the files of others
    in ``scheduled_renewal_home``, and prints what it keeps. The metrics of a job that an installation drops are removed, too."
  - "**Scheduled jobs.** ``schedule-renewal --check`` works on a new machine, and the installation names the steps that are left."
  - "**Cleanups** on the control machine and on the nodes never delete the current run, nor an old run to which you have added a file. They remove the temporary
    files of killed repairs."
  - "**Reports.** Your own or edited ``report.md`` or ``report.html`` is kept, and so is a foreign file with the name of another report. The report is then
    written as ``kuberevive-report.md``, and so on."
  - "**Reports.** If the report directory cannot be written, ``--json`` still has the report, and ``errors`` says which files are missing."
  - "**Command.** SIGHUP ends a run as SIGTERM does. An interrupted run leaves no facts and no half-collected evidence behind."
  - "**Wheel.** It contains ``extras/`` and ``CHANGELOG.md``, and the links of its manual work."
