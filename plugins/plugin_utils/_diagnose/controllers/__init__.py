"""Diagnose: controllers."""
