"""The follow-up read of add-ons: their objects, the last words of their pods, and the CNI files of a node."""
