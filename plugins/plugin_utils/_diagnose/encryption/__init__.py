"""Diagnose: encryption."""
