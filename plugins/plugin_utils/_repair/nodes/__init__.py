"""Repair: nodes."""
