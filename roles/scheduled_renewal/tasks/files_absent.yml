---
# The directory of the code may be shared, as /usr/local is. Only what the role has put there is removed.
- name: Find the installed collection
  ansible.builtin.find:
    paths: "{{ __scheduled_renewal_old_home }}/collections/ansible_collections"
    patterns: [kuberevive, kuberevive.cluster-*.info]
    file_type: directory
  register: scheduled_renewal_collection_found

# The last three tell a repeated removal where the others are.
- name: Remove installed files
  ansible.builtin.file:
    path: "{{ scheduled_renewal_item }}"
    state: absent
  loop: "{{ scheduled_renewal_collection_found.files | map(attribute='path') | list + own }}"
  loop_control:
    loop_var: scheduled_renewal_item
  vars:
    own:
      - "{{ __scheduled_renewal_old_home }}/venv"
      - "{{ __scheduled_renewal_old_home }}/requirements.txt"
      - "{{ __scheduled_renewal_old_home }}/collection.tar.gz"
      - "{{ __scheduled_renewal_old_config_dir }}/ansible.cfg"
      - "{{ __scheduled_renewal_old_config_dir }}/jobs.yml"
      - "{{ __scheduled_renewal_old_home }}/bin/kuberevive-run"
      - "{{ __scheduled_renewal_units }}/kuberevive-run@.service"

- name: Remove empty directories
  ansible.builtin.command:
    argv: [rmdir, "{{ scheduled_renewal_item }}"]
  loop:
    - "{{ __scheduled_renewal_old_home }}/collections/ansible_collections"
    - "{{ __scheduled_renewal_old_home }}/collections"
    - "{{ __scheduled_renewal_old_home }}/bin"
    - "{{ __scheduled_renewal_old_home }}"
  loop_control:
    loop_var: scheduled_renewal_item
  register: scheduled_renewal_rmdir
  changed_when: scheduled_renewal_rmdir.rc == 0
  failed_when: false # the directory is gone, or has the files of others
