"""Renews the kubelet's client and serving certificates, recreates its kubeconfig, and removes admin credentials."""
