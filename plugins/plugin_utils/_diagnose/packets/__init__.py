"""Walk a packet through the dumped kernels of the nodes, and work out the change that lets it pass.

walk.py leads the packet through interfaces.py, routing.py and filtering.py. Each raises Lost with a change from
changes.py or rule_changes.py; scopes.py says which packets an exception covers. path_repair.py applies that change to
the dump and walks again. kernel_hops.py connects all this to a Cluster.
needs.py lists what the cluster needs of a firewall. With rule_ways.py, managers.py finds the defaults that refuse
those packets, and openings.py the rules that a port skips if it is opened before all rules.
"""
