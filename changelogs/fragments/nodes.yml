---
minor_changes:
  - >-
    Missing mounts are detected from fstab, mount units, datasets and the disks themselves. Findings below a missing
    mount are listed as its consequence.
  - >-
    cri-dockerd is supported as a separate unit.
  - >-
    Flags and drop-ins of the kubelet take precedence over its configuration file.
  - >-
    Swap is left on if the kubelet is healthy with it.
  - >-
    Manifests are read as the kubelet reads them (JSON, several documents, several containers).
  - >-
    Processes are matched by full name, network namespace and pod.
  - >-
    On a full disk, only files that a log rotation created are removed.
  - >-
    After a corrupted database of the container runtime, no image is exported on a node that ``--limit`` excludes.
