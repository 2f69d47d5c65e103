---
argument_specs:
  main:
    short_description: Replace lost etcd members, one at a time
    author: The Kuberevive engineers
    description:
      - Inspects the control plane nodes and runs the due etcd repairs on this node. The play must be serial.
    options: &etcd_options
      kuberevive_allow:
        description: Names of the consents that you give.
        type: list
        elements: str
        default: []
  hold:
    short_description: Keep etcd members that lost their data from starting
    author: The Kuberevive engineers
    options: *etcd_options
