"""Diagnose the network between the nodes.

What breaks: a firewall blocks a port, a load balancer or virtual IP is down, the API server's name does not resolve, or
a node gets another IP address.
"""
