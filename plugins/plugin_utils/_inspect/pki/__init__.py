"""Inspect: pki."""
