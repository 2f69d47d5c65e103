"""Reads the kubelet's unit, health, configuration, credentials, state files, static pod manifests and last errors.

Also reads the node's names and addresses, and parses the pending CSRs for serving certificates.
"""
