"""Inspect: rbac."""
