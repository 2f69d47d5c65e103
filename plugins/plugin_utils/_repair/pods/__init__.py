"""Gives a node what its pods need: images, CNI programs and configuration, addresses, name servers and files.

Most of these are copied from peers. Pods are replaced one at a time, within their disruption budgets.
"""
