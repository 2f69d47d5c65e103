"""Diagnose: host."""
