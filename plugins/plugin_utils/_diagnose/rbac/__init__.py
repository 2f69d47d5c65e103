"""Finds default roles, bindings and kubeadm objects that are missing or reduced, and broken aggregated APIs."""
