"""Change what loses the packets of the cluster in the kernel of a node."""
