"""Inspect: controllers."""
