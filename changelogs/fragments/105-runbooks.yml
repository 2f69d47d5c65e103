---
minor_changes:
  - >-
    manual - each runbook says how to confirm the cause on the node, what the repair does, and what to do after each refusal.
    ``docs/runbooks/after-a-power-loss.md`` leads through the morning after a power cut, and ``docs/runbooks/index.md`` from each error message to its page.
  - >-
    manual - nine runbooks were merged into others, so the ``refs`` of their findings have changed. If you have linked to one that is gone,
    look its error message up in ``docs/runbooks/index.md``.
