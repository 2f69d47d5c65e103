"""Walk a packet through the dumped kernels of the nodes, and work out the change that lets it pass.

walk.py leads the packet through interfaces.py, routing.py and filtering.py. Each raises Lost with a change from
changes.py or rule_changes.py; scopes.py says which packets an exception covers. mending.py applies that change to the
dump and walks again. kernel_hops.py connects all this to a Cluster.
needs.py lists what the cluster needs of a firewall. With rule_ways.py, openings.py judges that for firewall_open, and
managers.py for firewall_allow.
"""
