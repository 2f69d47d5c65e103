"""Finds certificates that are expired, damaged, untrusted or lack names, and private keys that any user can read.

Also finds CAs and service account keys that are lost or differ between nodes, and proves which are the right ones.
"""
