---
argument_specs:
  main:
    short_description: Check the next boot, make a backup, stop the cluster in order, and switch its machines off
    author: The Kuberevive engineers
    options: &shutdown_options
      kuberevive_shutdown_within:
        description: The time until all machines must be off, such as C(120s). With it, nothing is checked and no backup is made.
        type: raw # a number, with or without a unit
        default: ""
      kuberevive_shutdown_back_on:
        description: The day until which the certificates must last, as a date or a time such as C(14d).
        type: raw
        default: ""
      kuberevive_storage_namespaces:
        description: Further namespaces whose pods serve volumes.
        type: list
        elements: str
        default: []
  inventory:
    short_description: Validate the inventory and the request, once and on the control machine
    author: The Kuberevive engineers
    options: *shutdown_options
