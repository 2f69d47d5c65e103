"""Inspect: encryption."""
