"""Repair the network between the nodes.

Open firewall ports, add the API server's name to /etc/hosts, give a node its old address back, or move the node's
certificates, settings and etcd member to its new address.
"""
