"""Repair: addons."""
