---
# The role switches a healthy cluster off. After its start, the cluster has all its data.
ansible:
  executor:
    args:
      ansible_playbook: [--extra-vars=kuberevive_shutdown_confirm=true] # in an inventory, this variable does not count
verifier:
  additional_files_or_dirs: [../../default/tests/data_kept.py] # a shutdown ends every bystander
scenario:
  # No idempotence: a second run fails on purpose, because silence does not prove that a node is off.
  test_sequence: [destroy, create, prepare, converge, side_effect, verify, destroy]
