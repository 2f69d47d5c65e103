"""Repairs etcd: disarms alarms, defragments, raises the quota, corrects the data's owner, and holds lost members.

members/ changes the member list while there is a quorum; restore/ rebuilds the cluster from one copy of the data.
"""
