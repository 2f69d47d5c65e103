"""Repair: host."""
