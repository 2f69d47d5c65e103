"""Finds controllers that are down, crash-looping, rejected by the API server, or without a stable leader."""
