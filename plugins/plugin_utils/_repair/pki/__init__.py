"""Repair: pki."""
