"""What a report begins and ends with: the problems in plain words, the next steps, and the facts at a glance."""
