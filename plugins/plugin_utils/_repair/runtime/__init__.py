"""Repair the container runtime.

Start the daemon, restore its configuration from a peer, move a corrupted database away, copy lost or damaged images
from a peer, and remove orphaned containers.
"""
