"""Rebuilds etcd as a cluster of one, from a surviving member, a salvaged database, a snapshot or a backup.

The old data is kept. Also returns an etcd that runs outside its volume to that volume.
"""
