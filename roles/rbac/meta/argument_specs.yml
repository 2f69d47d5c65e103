---
argument_specs:
  main:
    short_description: Recreate the default roles and bindings of a cluster
    author: The Kuberevive engineers
    description:
      - Inspects the control plane nodes and runs the due RBAC repairs.
    options:
      kuberevive_allow:
        description: Names of the consents that you give.
        type: list
        elements: str
        default: []
