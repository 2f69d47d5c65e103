"""Repair: kubelet certificates."""
