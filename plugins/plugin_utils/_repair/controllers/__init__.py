"""Repair: controllers."""
