---
minor_changes:
  - The manual is shorter. The pages about the architecture, the lab, testing and benchmarks have moved to ``docs/development``.
