---
- name: Create the group
  ansible.builtin.group:
    name: "{{ scheduled_renewal_user }}"
    system: true

- name: Create the user
  ansible.builtin.user:
    name: "{{ scheduled_renewal_user }}"
    group: "{{ scheduled_renewal_user }}"
    comment: Kuberevive's jobs
    home: "{{ scheduled_renewal_state_dir }}"
    create_home: false
    shell: /usr/sbin/nologin
    system: true

- name: Create the directories
  ansible.builtin.file:
    path: "{{ scheduled_renewal_item.path }}"
    state: directory
    owner: "{{ scheduled_renewal_item.owner }}"
    group: "{{ scheduled_renewal_item.group }}"
    mode: "{{ scheduled_renewal_item.mode }}"
  loop:
    - {path: "{{ scheduled_renewal_home }}", owner: root, group: root, mode: "0755"}
    - {path: "{{ scheduled_renewal_home }}/bin", owner: root, group: root, mode: "0755"}
    - {path: "{{ scheduled_renewal_config_dir }}", owner: root, group: "{{ scheduled_renewal_user }}", mode: "0750"}
    - {path: "{{ scheduled_renewal_config_dir }}/clusters", owner: root, group: "{{ scheduled_renewal_user }}", mode: "0750"}
    - {path: "{{ scheduled_renewal_state_dir }}", owner: "{{ scheduled_renewal_user }}", group: "{{ scheduled_renewal_user }}", mode: "0700"}
  loop_control:
    loop_var: scheduled_renewal_item
    label: "{{ scheduled_renewal_item.path }}"

- name: Create the directories of the backups
  ansible.builtin.command:
    # Not the module file: an existing one, such as a mount point, keeps its owner and mode.
    argv: [install, -d, -m, "700", -o, "{{ scheduled_renewal_user }}", "{{ scheduled_renewal_item }}"]
    creates: "{{ scheduled_renewal_item }}"
  loop: "{{ __scheduled_renewal_backup_places | select('match', '/') | list }}"
  loop_control:
    loop_var: scheduled_renewal_item
