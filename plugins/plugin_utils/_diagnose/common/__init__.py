"""What all of the diagnosis uses and no subject owns: verdicts, the table of errors, words and sizes."""
