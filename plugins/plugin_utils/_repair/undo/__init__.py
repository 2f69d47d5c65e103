"""Repair: undo."""
