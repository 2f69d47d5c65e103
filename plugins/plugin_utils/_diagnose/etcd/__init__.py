"""Finds what breaks in etcd: lost, damaged or diverged data, a lost quorum, a full quota, a slow disk, and stale or
half-added members.

etcd_membership.py judges each member; etcd_sources.py ranks the data that a restore can use.
"""
