"""Repair: apiserver."""
