"""Finds an API server that is down, not ready or killed by its health probes, and webhooks that block requests."""
