"""The views of nodes, etcd and the control plane that several subjects use. No checks."""
