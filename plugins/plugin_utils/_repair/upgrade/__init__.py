"""Finishes an upgrade that has stopped, or takes it back, and puts back what an upgrade has dropped."""
