---
argument_specs:
  main:
    short_description: Renew certificates and refresh copies of admin.conf
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of layer pki.
    options:
      kuberevive_renew_within:
        description: Renew certificates that expire within this number of days.
        type: raw # a number, with or without a unit
        default: 60
      kuberevive_renew_all:
        description: Renew all other certificates, too, once per run.
        type: bool
        default: false
      kuberevive_max_clock_skew:
        description: Maximum clock difference in seconds. Beyond it, no certificate is signed on or for the node.
        type: raw # a number, with or without a unit
        default: 30
  identity:
    short_description: Restore the CAs and service account keys of the cluster
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of phase pki_identity. The roles of the components restart them afterwards.
    options: {}
  trust:
    short_description: Give all nodes the current CA certificates
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of phase pki_trust. The roles of the components restart them afterwards.
    options: {}
