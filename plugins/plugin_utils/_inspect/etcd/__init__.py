"""Reads each etcd member: its manifest or unit, its data on disk, its log, and the snapshots on its node.

Asks the member's JSON gateway for status, member list, alarms, data hashes and disk metrics.
"""
