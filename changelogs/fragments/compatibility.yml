---
bugfixes:
  - >-
    Names of 0.1.0 work again: ``side_by_side`` in jobs.yml, finding codes, the options and results of ``judge``, ``step_failed`` and
    ``encryption_proof``, and the task files of the roles. A second file of rules has its alert names. See ``docs/compatibility.md``.
  - >-
    Every module rejects an unknown option. Before, ``do`` or ``part`` beside ``step`` was ignored, and the whole repair was run.
  - >-
    ``rollback.yml`` undoes runs of 0.1.0. It used to say that their files had been changed since, and did not see their renewal of
    certificates.
minor_changes:
  - >-
    jobs.yml accepts numbers in quotes, units (``time_limit: 2h``, ``min_free_mb: 2GB``), and text in place of a list.
  - The directory of a run on a node names its format. One of a newer version is neither undone nor removed.
