"""Diagnose: nodes."""
