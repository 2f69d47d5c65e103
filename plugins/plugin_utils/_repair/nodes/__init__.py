"""Repairs whole nodes.

Rebuilds a blank machine from a peer or the backup, restores the manifests of a lost /etc/kubernetes, registers or
deletes Node objects, and restarts kubelets after a restore of etcd.
"""
