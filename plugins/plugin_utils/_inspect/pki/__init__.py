"""Reads certificates, CAs, kubeconfigs and service account keys, on disk and as the components serve them.

Private keys stay on the node: the probe sends only their public halves, and only the headers of pods' tokens.
"""
