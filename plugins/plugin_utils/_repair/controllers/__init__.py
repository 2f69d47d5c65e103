"""Restarts controllers that run with old credentials, once a new leader would not evict many pods."""
