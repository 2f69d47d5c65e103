"""Repairs of single keys in etcd."""
