"""Inspect: network."""
