---
breaking_changes:
  - >-
    check-reboot - "at risk" only gives exit code 0 for a risk that the last boot has survived, such as a leased address. Any other risk
    gives exit code 2 and the state ``not_proven``, so ``patch-nodes.yml`` stops. Remove the risk, or reboot that node yourself.
  - >-
    check-reboot - the repair needs ``boot.edit`` to enable sshd or a unit of the site, to make their programs executable, to set the hardware
    clock, and to copy a program from a node with another distribution or version. Add that consent to unattended runs that rely on these.
removed_features:
  - >-
    check-reboot - the repair no longer edits the files of sshd, which could lock everybody out or open root's login. The finding shows the
    line; correct it yourself.
  - >-
    check-reboot - the repair no longer enables a one-time unit of the site, edits a line of the site with which the node has booted, writes
    a line of fstab for an encrypted or a network device, or makes a mount optional that may carry data. The finding names the cause.
bugfixes:
  - >-
    check-reboot - a repaired line of fstab keeps its options. A new line has those of the mount and ``nofail``, and its users get
    ``RequiresMountsFor``. An edit is taken back if findmnt then reads more than the question has shown.
  - >-
    check-reboot - haproxy, keepalived and sshd test their files with the options of their units. That ends a false alarm about haproxy on
    RHEL 9, and finds a broken keepalived, and a ``ForceCommand`` or ``ChrootDirectory`` that leaves the login without a shell.
  - >-
    check-reboot - a changed crypttab, or a changed file of RAID, LVM, multipath or the boot loader, gives "could not tell", as does a line
    of fstab that ``findmnt --verify`` doubts.
  - >-
    check-reboot - the next kernel is the one that grubby names. A kubelet 1.35 on cgroup v1, and a moved socket of containerd 2.3, are found.
  - check-reboot - without ``hwclock``, the repair names its package, and makes its other changes.
  - check-reboot - a cluster without a worker that comes back no longer "would come back", and its answer names the nodes that it would lack.
