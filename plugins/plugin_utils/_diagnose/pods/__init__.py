"""Finds why pods do not start on a node whose kubelet is healthy.

The node may lack images, name servers, the network plugin, pod addresses, configuration files or resources. Also
chooses the pods that a repair may replace.
"""
