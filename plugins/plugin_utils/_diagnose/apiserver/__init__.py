"""Diagnose: apiserver."""
