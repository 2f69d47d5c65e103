"""Narrow a failure down: which experiments it calls for, and which part they show to fail."""
