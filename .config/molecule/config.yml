---
# What all scenarios in molecule/ share. Their nodes are a cluster of the lab (docs/development/lab.md).
prerun: false # else Molecule copies the collection away and tests the copy
ansible:
  cfg:
    defaults:
      collections_path: ${MOLECULE_PROJECT_DIRECTORY}/collections
      display_skipped_hosts: false
      callback_result_format: yaml
    ssh_connection:
      pipelining: true
  env:
    ANSIBLE_HOST_PATTERN_MISMATCH: error # else a scenario without hosts is a success
  playbooks:
    create: ../default/create.yml
    destroy: ../default/destroy.yml
provisioner:
  inventory:
    group_vars:
      all:
        lab: ${MOLECULE_PROJECT_DIRECTORY}/lab/lab
        lab_name: "role-{{ (molecule_scenario_directory | basename).split('_') | first }}"
        lab_inventory: "{{ molecule_ephemeral_directory }}/inventory/lab.yml"
verifier:
  name: testinfra
  options:
    o: empty_parameter_set_mark=fail_at_collect # else a test whose hosts do not exist is skipped
  additional_files_or_dirs: ["../../default/tests/*_kept.py"]
scenario:
  test_sequence: [destroy, create, prepare, converge, idempotence, verify, destroy]
