---
# kuberevive_* variables are shared by all roles; hence the noqa.
# The time until all machines must be off, such as 120s. With it, nothing is checked and no backup is made.
kuberevive_shutdown_within: "" # noqa: var-naming[no-role-prefix]
# The day until which the certificates must last: a date, or a time such as 14d.
kuberevive_shutdown_back_on: "" # noqa: var-naming[no-role-prefix]
# Further namespaces whose pods serve volumes.
kuberevive_storage_namespaces: [] # noqa: var-naming[no-role-prefix]
