"""Repair: runtime."""
