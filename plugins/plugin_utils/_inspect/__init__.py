"""Stage 1: the sections of the probe that a node runs, and the parsers that turn their output into facts."""
