"""Diagnose: runtime."""
