"""Repair: etcd members."""
