"""Diagnose: edits."""
