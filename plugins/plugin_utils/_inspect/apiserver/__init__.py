"""Inspect: apiserver."""
