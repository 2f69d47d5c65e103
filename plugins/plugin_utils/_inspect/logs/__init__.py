"""What the programs of a node have logged, grouped into distinct messages. Only read for a symptom without a cause."""
