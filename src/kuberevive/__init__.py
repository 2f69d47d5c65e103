"""The command kuberevive. It starts the playbooks of kuberevive.cluster and asks the operator; the playbooks decide."""
