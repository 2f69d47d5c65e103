---
bugfixes:
  - >-
    **Container runtime.** If containerd exits with ``failed to recover state``, for example because two sandboxes have one name,
    ``runtime_database`` removes only the records at fault. It had moved all data away, with the images. The repair needs no consent, and
    no reboot unless such a record still runs.
  - >-
    **Container runtime.** If containerd has to start with new databases, the images of the node's applications are copied from other nodes
    that have them, and the question names the images that are at stake.
  - >-
    **Reports.** "No cause was found" no longer stands above the error with which a pod's image, volume, sandbox or container fails. The
    new log lines leave out two messages that healthy kubelets log, too.
