"""Diagnose the machine below Kubernetes.

What breaks: full, read-only, corrupted or unmounted file systems, a wrong clock, swap, kernel settings for pod traffic,
and disabled or stopped units.
"""
