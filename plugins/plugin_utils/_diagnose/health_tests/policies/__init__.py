"""Evaluate network policies against a request: one file for each family of policies, and their common verdict."""
