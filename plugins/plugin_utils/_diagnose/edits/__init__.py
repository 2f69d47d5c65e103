"""Diagnose bad edits of a manifest, a unit, or the configuration of the kubelet or the container runtime.

The `failure` modules tell from a component's last error why the component is down, and which line is at fault.
`changes` compares the component's files with references: configurations that are known to work.
"""
