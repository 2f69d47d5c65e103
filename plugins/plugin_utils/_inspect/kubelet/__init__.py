"""Inspect: kubelet."""
