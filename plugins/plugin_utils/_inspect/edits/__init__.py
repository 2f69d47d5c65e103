"""Inspect: edits."""
