---
minor_changes:
  - >-
    manual - ``docs/safety.md`` is the whole contract on one page, and ``docs/glossary.md`` explains the terms. ``docs/causes.md`` replaces ``no-cause.md``,
    ``differences.md`` and ``connections.md``; ``docs/clusters.md`` takes in ``limits.md`` and ``comparison.md``; the answers of ``faq.md`` are on the
    pages of their topics.
