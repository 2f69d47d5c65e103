"""What a silent node holds, what a node really runs, and whether a machine has power."""
