---
argument_specs:
  main:
    short_description: Repair the credentials and configuration of kubelets, and start them
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of layer kubelet.
    options:
      kuberevive_max_clock_skew:
        description: Maximum clock difference in seconds. Beyond it, no certificate is signed on or for the node.
        type: raw # a number, with or without a unit
        default: 30
  serving:
    short_description: Approve serving certificate requests of kubelets
    author: The Kuberevive engineers
    description:
      - Inspects the node and approves its request, if it contains only the node's own names and addresses.
    options:
      kuberevive_max_clock_skew:
        description: Maximum clock difference in seconds. Beyond it, no certificate is signed on or for the node.
        type: raw # a number, with or without a unit
        default: 30
