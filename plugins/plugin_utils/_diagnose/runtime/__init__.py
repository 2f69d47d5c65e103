"""Diagnose the container runtime: containerd, CRI-O, or Docker with or without cri-dockerd.

What breaks: the daemon is down, its configuration, databases or images are damaged, or its cgroup driver differs from
the kubelet's.
"""
