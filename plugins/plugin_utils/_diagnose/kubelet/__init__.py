"""Finds why a kubelet does not start or cannot log in.

Its configuration, flags, kubeconfig, certificates or state files may be damaged or outdated. Static pod manifests may
be unreadable, or shadowed by a backup.
"""
