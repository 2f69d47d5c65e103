"""Inspect: host."""
