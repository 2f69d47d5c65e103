"""The sh that several scripts share, and how files of sh are put together for a node."""
