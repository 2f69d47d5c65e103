"""Diagnose: etcd."""
