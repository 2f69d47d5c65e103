"""Inspect: text."""
