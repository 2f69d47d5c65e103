---
minor_changes:
  - >-
    The lab creates real clusters in several versions, with ``--encryption`` and ``--control-plane units``, and breaks
    them for the scenarios.
  - >-
    The size of the findings does not grow with the number of hosts.
