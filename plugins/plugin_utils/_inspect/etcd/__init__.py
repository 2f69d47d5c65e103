"""Inspect: etcd."""
