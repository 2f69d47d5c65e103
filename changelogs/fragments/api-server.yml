---
minor_changes:
  - >-
    Admission webhooks that do not answer, and so keep a cluster from recovering, are reported. With the consent
    ``apiserver.webhook_ignore``, they are ignored until they answer again.
  - >-
    Encryption at rest: the right key is determined from the records in etcd, and the configuration is restored.
  - >-
    An encryption configuration that was rewritten after the API server started causes a restart only with consent.
  - >-
    Roles and bindings are compared with those of a new cluster of the same version, and recreated.
  - >-
    A deleted ``kubeadm-config`` is reconstructed from the running control plane, and kept only if kubeadm generates the
    same manifests from it.
  - >-
    Kubelet probes that kube-apiserver rejects, or that use the wrong port or scheme, are repaired. A probe that another
    container next to kube-apiserver answers is not reported.
  - >-
    Each API server is queried on its own node. This works with virtual IPs, NAT, IPv6, a serving certificate of another
    CA, and curl built with NSS.
  - >-
    An API server that rejects anonymous health requests can be healthy. Disabled leader election is supported.
  - >-
    No API server is stopped only because its etcd could not be queried. No controller is restarted because a file was
    rewritten with the same content.
  - >-
    An API server that is down no longer keeps default roles from being recreated, if two others run.
  - >-
    A missing default role is named as the cause of an API server that is down only if its probes need that role.
  - >-
    If default roles are missing, the verification waits for an API server that is restarting, which recreates them.
