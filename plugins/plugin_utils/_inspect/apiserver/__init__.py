"""Reads kube-apiserver's flags, health probes, readiness and log, and parses admission and conversion webhooks."""
