"""Repair: kubelet."""
