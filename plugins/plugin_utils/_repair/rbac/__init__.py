"""Repair: rbac."""
