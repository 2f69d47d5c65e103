"""Copies the proven encryption configuration to a master that lacks it, or re-encrypts all records with one key.

Both repairs save an etcd snapshot first, and restart kube-apiserver. The controller has keys only in memory.
"""
