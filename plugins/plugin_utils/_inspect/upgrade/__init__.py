"""Reads what `kubeadm upgrade` has left on a node, and the versions of its programs."""
