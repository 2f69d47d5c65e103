"""Restores, renews or replaces CAs and service account keys, and restarts the components that loaded the old ones."""
