---
minor_changes:
  - >-
    The lab takes Kubernetes from conda-forge, so ``make demo`` and ``make test`` no longer compile it. Both use the new profile ``v1.31``.
    There are profiles from 1.18 to 1.37; ``legacy`` is now 1.20.1. ``make unit`` needs only Python.
