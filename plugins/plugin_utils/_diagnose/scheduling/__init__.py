"""Finds why pods get no node, are evicted or are not created, and what the controllers cannot clean up."""
