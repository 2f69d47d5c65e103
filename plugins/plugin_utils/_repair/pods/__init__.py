"""Repair: pods."""
