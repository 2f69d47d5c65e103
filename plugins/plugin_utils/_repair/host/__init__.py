"""Repair the machine below Kubernetes.

Free disk space, turn off swap, correct kernel settings, enable and start services, and restore damaged unit files from
peers or a backup.
"""
