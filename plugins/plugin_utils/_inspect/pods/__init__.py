"""Inspect: pods."""
