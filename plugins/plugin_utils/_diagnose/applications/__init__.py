"""Account for each workload that does not run: since when, with which error, and whose fault that is."""
