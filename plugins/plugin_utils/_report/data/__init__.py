"""report.json: its types, from which docs/report.schema.json is generated, and what it adds for scripts."""
