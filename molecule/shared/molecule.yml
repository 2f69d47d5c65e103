---
# The one shape of every scenario: molecule/<name>/molecule.yml is a link to this file; what is its own stands in scenario.yml.
prerun: false # else Molecule copies the collection away and tests the copy
driver:
  name: default
platforms:
  - name: localhost # the nodes are the lab's; their inventory is the operator's own file
provisioner:
  name: ansible
  config_options:
    defaults:
      internal_poll_interval: 0.1 # its tasks take minutes; by default, waiting for one costs 3 % of a core
  inventory:
    host_vars:
      localhost:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
  env:
    ANSIBLE_HOST_PATTERN_MISMATCH: error # else a scenario without hosts is a success
    ANSIBLE_CALLBACK_RESULT_FORMAT: yaml
  playbooks:
    create: ../shared/create.yml
    prepare: ../shared/prepare.yml
    converge: ../shared/converge.yml
    destroy: ../shared/destroy.yml
verifier:
  name: testinfra
  directory: ../shared/repaired
  env:
    PYTHONPATH: ${MOLECULE_PROJECT_DIRECTORY}/tests
scenario:
  test_sequence:
    - destroy
    - create
    - prepare
    - verify ../shared/broken
    - converge
    - idempotence
    - verify
    - destroy
