"""The whole path of a failed connection, from its name to its packets, and the hop at which it breaks."""
