"""Recreates CoreDNS and kube-proxy, and updates ConfigMaps, tokens and pods after a change of CA or address."""
