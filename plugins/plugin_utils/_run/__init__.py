"""The state of one run: its variables and inventory, its stored facts, its lock and its diagnosis."""
