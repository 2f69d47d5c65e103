"""Repair: encryption."""
