"""Inspect: runtime."""
