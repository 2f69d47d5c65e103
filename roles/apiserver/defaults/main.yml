---
# kuberevive_* variables are shared by all roles; hence the noqa.
# Names of the consents that you give; see docs/consents.md.
kuberevive_allow: [] # noqa: var-naming[no-role-prefix]
# If kube-apiserver rejects the kubelet's probes: allow all anonymous requests again, instead of only those for health endpoints.
kuberevive_anonymous_auth: false # noqa: var-naming[no-role-prefix]
