"""Repair: pki trust."""
