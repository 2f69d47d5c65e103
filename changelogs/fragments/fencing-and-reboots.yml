---
breaking_changes:
  - >-
    A fence command only proves "off" if its answer rules out a saved or hibernated guest. After a plain ``shut off``, ``stopped`` or
    ``deallocated``, or the ``Status: OFF`` of an agent for guests, the run asks for ``node.is_off``. Use ``virsh domstate --reason`` or
    ``qm status --verbose``, as the runbook "Pods stay Terminating on a dead node" shows.
bugfixes:
  - The question before a node is freed names the pods that still run on it, also bare pods and those with a local volume.
  - >-
    A worker that is off no longer gives ``node.pods_stranded`` for a pod whose successor can share its volumes, or that is pinned to
    that worker.
  - >-
    ``check-reboot`` says "could not tell" for a changed setting or flag of the kubelet, the container runtime or the control plane that
    nothing has evaluated. It said "would come back".
  - >-
    ``check-reboot`` no longer forgets an edit of ``grub.cfg`` when a package is installed, and accepts the files that an update of GRUB or
    LVM has brought.
  - A torn layer with absolute file names, as ko and Buildpacks write them, is found and restored.
