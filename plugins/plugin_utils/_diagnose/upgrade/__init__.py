"""Finds where an upgrade has stopped, what it has dropped, and which packages are ahead of it."""
