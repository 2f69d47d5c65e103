"""Shared sh libraries, and the Python code that assembles sh files into a script for a node."""
