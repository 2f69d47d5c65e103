"""Diagnose: addons."""
