---
minor_changes:
  - modules - Ansible's validator checks the types of options, and that required ones are given, before anything is done.
  - modules - the examples use the results.
  - roles - each README lists all repairs of the role.
  - ssh - a run warns if the SSH plugin of ansible-core does not allow streaming.
bugfixes:
  - modules - the text ``false`` is no longer true for ``pack`` of ``evidence`` and ``wait`` of ``encryption_proof``.
  - modules - ``phases`` of ``judge`` and ``also`` of ``run_undo`` accept text such as ``a,b``.
