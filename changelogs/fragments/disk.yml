---
minor_changes:
  - "host - the consent ``host.delete_files`` lets a run free logs of applications, security logs, crash dumps and the only record
    of logins. Unless the disk is full, they no longer go without it."
  - "backup - a run also names the last backup before a clear drop of objects, such as a deleted namespace."
  - "etcd - a salvage lists the large values that no checksum covers as ``unverified``."
bugfixes:
  - "host - under DiskPressure on a disk that has room, only the logs that the finding names are emptied, and a log that a program
    has open is refused with that program's name."
  - "host - the logs that have filled a disk go before the history of others, nothing is deleted unless that can help, and the step
    fails if its finding stays."
  - "host - buffers of log shippers, and an audit log on the standard output of kube-apiserver, are never freed. A lack of inodes
    or a full image disk empties no log."
  - "edits - a guess only removes the entries of ``--feature-gates`` and ``--runtime-config`` that the component rejects by name."
security_fixes:
  - "site checks - the text of a command is no longer on a command line of the node."
  - "addons - keys in the configuration of FRR and similar programs (``key-string``, ``md5``) no longer leave the node."
