"""Finds encryption configurations that are missing, invalid, exposed, not loaded, or different between masters.

Tries every known key on the records in etcd to prove which configuration is right, or that keys are mixed or lost.
"""
