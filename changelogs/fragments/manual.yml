---
bugfixes:
  - >-
    The manual no longer promises that ``rollback.yml`` undoes a whole run, or that everything irreversible needs a consent. ``docs/undo.md``,
    the catalogue and each runbook say which repairs can be undone.
