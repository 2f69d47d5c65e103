---
# kuberevive_* variables are shared by all roles; hence the noqa.
# Names of the consents that you give; see docs/consents.md.
kuberevive_allow: [] # noqa: var-naming[no-role-prefix]
