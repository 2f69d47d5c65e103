"""Repair: etcd restore."""
