"""Repairs the kubelet's configuration, flags, credentials, state files and host name, and starts the kubelet.

Lost files are adapted from peers. A running kubelet is only stopped for a repair if it could start again.
"""
