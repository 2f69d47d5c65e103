"""Diagnose: pods."""
