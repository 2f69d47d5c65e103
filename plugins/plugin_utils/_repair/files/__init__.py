"""What a step does to files: the record of one change, and the sh that computes new texts."""
