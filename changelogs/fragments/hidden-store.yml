---
minor_changes:
  - >-
    **Container runtime.** The new finding ``host.store_hidden`` names a mount that was made, replaced or removed below a running containerd,
    Docker, CRI-O or kubelet. With ``repair.apply=runtime_reopen``, the node's pods are stopped, and the runtime is restarted on the mounted store.
bugfixes:
  - >-
    **Container runtime.** If its disk was mounted after its start, images are no longer reported as the cause, and nothing is imported into,
    removed from or moved in that store.
