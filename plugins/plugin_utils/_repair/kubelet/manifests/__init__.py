"""Repair: kubelet manifests."""
