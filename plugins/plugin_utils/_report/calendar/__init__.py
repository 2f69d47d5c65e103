"""The certificates of a cluster by the day on which they expire."""
