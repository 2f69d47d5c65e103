"""Repair: etcd."""
