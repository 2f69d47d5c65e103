"""The repairs that have several parts, or work on several nodes: one file for each kind."""
