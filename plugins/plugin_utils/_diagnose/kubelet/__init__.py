"""Diagnose: kubelet."""
