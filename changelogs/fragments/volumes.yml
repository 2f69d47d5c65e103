---
bugfixes:
  - >-
    host - no repair lets a pod start while the mount of its local volume or writable hostPath is missing, unless the consent
    ``volume.wrong_disk=HOST:VOLUME`` names that volume. The finding ``host.volume_unmounted`` is critical, and names the volume and its pod.
    Before the API server is brought back, the kubelet of such a worker is stopped (``kubelet_hold``).
  - >-
    host - a pod that runs on the directory below its disk's mount point is reported (``host.volume_on_wrong_disk``).
  - >-
    reboot - ``check-reboot`` says that a node would not come back if the boot does not mount the disk of a pod's volume (``boot.volume_lost``).
