"""Finds nodes that are not Ready, gone, reset, renamed, cloned, or listed in the wrong role.

Also works out which names, addresses and files belong to a node, and what a backup has of it.
"""
