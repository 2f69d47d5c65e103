"""What a run tells the operator: in the terminal, as JSON, and as a page."""
