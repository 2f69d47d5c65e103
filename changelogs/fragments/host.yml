---
breaking_changes:
  - host - unless a disk is full (under 2 % or 100 MB free), only logs of the kubelet, the runtime and the control plane are freed without
    consent. To keep freeing rotated logs, syslog, the journal, logs of pods and package caches on such a disk, allow ``host.delete_files``.
bugfixes:
  - host - ``disk_space`` frees the files that its plan lists, and no others. On a full disk, rotated logs of applications go last, the oldest
    first, and only until the finding ends.
