"""Renews certificates with kubeadm or openssl, updates copies of admin.conf, and restricts the modes of keys.

The repairs of CAs and service account keys are in trust/.
"""
