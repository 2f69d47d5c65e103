---
breaking_changes:
  - host - unless a disk is full (under 2 % or 100 MB free), only logs of the kubelet, the runtime and the control plane are freed without
    consent. To keep freeing rotated logs, syslog, the journal, logs of pods and package caches on such a disk, allow ``host.delete_files``.
  - report - all reports, also certificates.json, certificates.csv and backup.json, have mode 600, because they quote nodes. If another user or a
    web server reads them, copy them with ``install -m 644`` after the run. The metrics of scheduled jobs stay readable.
bugfixes:
  - report - no temporary file stays in a report directory that is full.
  - host - ``disk_space`` frees the files that its plan lists, and no others. On a full disk, rotated logs of applications go last, the oldest
    first, and only until the finding ends.
  - host - the machine on which the command runs no longer confirms its own clock, and signs nothing while most nodes contradict that clock. Against a
    majority of the clocks, or a node that is synchronized, ``clock_set`` needs a time server that has a source.
  - host - ``clock_set`` also asks the servers that are compiled into systemd-timesyncd, and its plan names the package of a missing ``hwclock``.
  - host - tasks that Linux 7.1 logs as "blocked in I/O wait" are recognised.
  - apiserver - a request of a repair that an overloaded API server rejects with 429 is sent again after its ``Retry-After``, for up to 30 s.
  - runtime - the cgroup driver is no longer written into a file of ``conf.d`` that containerd's configuration does not import.
