---
bugfixes:
  - >-
    **Secrets.** A suggested command repeated every ``kuberevive_*`` variable of ``-e``, and so did the report. It now leaves out unknown
    variables and private keys, and has ``-e @CHECKFILE`` in place of your own checks, whose commands may contain passwords.
