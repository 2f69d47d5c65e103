"""Read the machine below Kubernetes: disks, mounts, swap, kernel settings, systemd units and the lock of a run."""
