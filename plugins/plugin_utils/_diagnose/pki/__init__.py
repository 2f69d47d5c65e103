"""Diagnose: pki."""
