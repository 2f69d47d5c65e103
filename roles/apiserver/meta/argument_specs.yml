---
argument_specs:
  main:
    short_description: Restart API servers that serve an old certificate, reset CrashLoopBackOff, repair probes
    author: The Kuberevive engineers
    description:
      - Inspects the node and runs the due repairs of layer apiserver.
    options:
      kuberevive_anonymous_auth:
        description: If kube-apiserver rejects the kubelet's probes, allow all anonymous requests again, instead of only those for health endpoints.
        type: bool
        default: false
  encryption:
    short_description: Install the encryption configuration that decrypts the records in etcd
    author: The Kuberevive engineers
    description:
      - Inspects the control plane nodes, tries every known key on the records, and runs the due repairs of encryption at rest.
    options:
      kuberevive_allow:
        description: Names of the consents that you give.
        type: list
        elements: str
        default: []
