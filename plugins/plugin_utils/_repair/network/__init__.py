"""Repair: network."""
