---
minor_changes:
  - >-
    hosts - the kernel's log and limits now explain a failure - OOM kills, I/O errors, blocked tasks, denials of AppArmor and SELinux,
    a missing module, a full conntrack or neighbour table, a full ``/run``, too few PIDs, files, keys or inotify instances, and the values
    that ``protectKernelDefaults`` demands.
  - >-
    hosts - with consent, ``kernel_setting`` and ``unit_limit`` raise such a limit and ``module_load`` loads a blacklisted module, also
    after a reboot; ``run_enlarge`` enlarges ``/run``. containerd is restarted if it could not load its CRI plugin because of that limit.
  - >-
    hosts - a mount of a file server or of FUSE that does not answer is named (``host.mount_hangs``), and so is XFS that was shut down.
bugfixes:
  - >-
    hosts - ext4 is also known to be read-only on kernels that only say so in their log.
  - >-
    hosts - ``ip_forward`` and ``bridge_netfilter`` outlast a sysctl file whose name sorts after their own. ``bridge_netfilter`` no longer
    claims to outlast a reboot if modprobe.d bans the module.
