"""Diagnose: rbac."""
