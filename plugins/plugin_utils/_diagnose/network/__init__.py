"""Diagnose: network."""
