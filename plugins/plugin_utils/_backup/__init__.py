"""Backup archives on the controller: their encryption, their format, where they are stored and for how long."""
