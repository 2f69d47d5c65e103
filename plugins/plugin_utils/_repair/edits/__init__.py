"""Repair: edits."""
