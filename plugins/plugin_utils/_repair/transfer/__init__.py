"""Repair: transfer."""
