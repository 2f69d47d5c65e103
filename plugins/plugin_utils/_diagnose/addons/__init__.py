"""Finds add-ons such as CoreDNS and kube-proxy that are deleted, not ready, or left with an old CA or address."""
