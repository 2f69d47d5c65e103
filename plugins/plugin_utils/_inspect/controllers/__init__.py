"""Reads the state of kube-controller-manager and kube-scheduler, and leases, Nodes and system workloads."""
