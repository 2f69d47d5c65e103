"""What --diff shows: the files that a step changes, without their secrets."""
