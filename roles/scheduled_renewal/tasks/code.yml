---
- name: Install system packages
  ansible.builtin.package:
    name: "{{ __scheduled_renewal_packages }}"
    state: present
  register: scheduled_renewal_packages

- name: Check the Python version and its venv module
  ansible.builtin.command:
    argv: ["{{ __scheduled_renewal_interpreter }}", -c, "import ensurepip, sys, venv; sys.exit(sys.version_info < (3, 11))"]
  changed_when: false
  register: scheduled_renewal_python_seen
  failed_when: false
  vars: &interpreter
    __scheduled_renewal_interpreter: "{{ scheduled_renewal_python or __scheduled_renewal_python }}"

- name: Assert that Python is supported
  ansible.builtin.assert:
    that: scheduled_renewal_python_seen.rc | default(0) == 0
    fail_msg: >-
      {{ __scheduled_renewal_interpreter }} on {{ inventory_hostname }} is missing, older than 3.11, or lacks venv and ensurepip.
      Install a newer Python and set scheduled_renewal_python
    quiet: true
  vars: *interpreter

- name: Copy the pinned requirements
  ansible.builtin.copy:
    src: requirements.txt
    dest: "{{ scheduled_renewal_home }}/requirements.txt"
    owner: root
    group: root
    mode: "0644"

- name: Check whether the virtualenv still works
  ansible.builtin.command:
    argv: ["{{ scheduled_renewal_home }}/venv/bin/python", -c, "import pip"]
    removes: "{{ scheduled_renewal_home }}/venv/bin/python"
  changed_when: false
  check_mode: false
  failed_when: false
  register: scheduled_renewal_venv

- name: Remove a virtualenv of an older Python
  ansible.builtin.file:
    path: "{{ scheduled_renewal_home }}/venv"
    state: absent
  when: scheduled_renewal_venv.rc | default(1) != 0 and scheduled_renewal_venv is not skipped

- name: Install the requirements
  ansible.builtin.pip:
    requirements: "{{ scheduled_renewal_home }}/requirements.txt"
    virtualenv: "{{ scheduled_renewal_home }}/venv"
    virtualenv_command: "{{ __scheduled_renewal_interpreter }} -m venv"
    umask: "0022" # readable by the user
  vars: *interpreter
  when: &has_pip not (ansible_check_mode and scheduled_renewal_packages is changed) # --check has not installed what pip needs

- name: Install the library for S3
  ansible.builtin.pip:
    name: boto3==1.45.10
    virtualenv: "{{ scheduled_renewal_home }}/venv"
    umask: "0022"
  when:
    - *has_pip
    - __scheduled_renewal_backup_places | select('match', 's3://') | list | length > 0

- name: Package the collection
  ansible.builtin.command:
    argv: ["{{ ansible_playbook_python }}", "{{ role_path }}/files/pack.py", "{{ role_path }}"]
  delegate_to: localhost
  become: false
  check_mode: false
  changed_when: false
  register: scheduled_renewal_packed

- name: Check the installed collection
  ansible.builtin.stat:
    path: "{{ __scheduled_renewal_collection }}/FILES.json"
    checksum_algorithm: sha256
  register: scheduled_renewal_installed

- name: Install the collection
  when: scheduled_renewal_installed.stat.checksum | default('') != (scheduled_renewal_packed.stdout | from_json).sha256
  block:
    - name: Copy the collection
      ansible.builtin.copy:
        src: "{{ (scheduled_renewal_packed.stdout | from_json).path }}"
        dest: "{{ scheduled_renewal_home }}/collection.tar.gz"
        owner: root
        group: root
        mode: "0644"
    - name: Install the package
      ansible.builtin.command:
        argv:
          - sh
          - -c
          - umask 022 && exec "$@"
          - sh
          - "{{ scheduled_renewal_home }}/venv/bin/ansible-galaxy"
          - collection
          - install
          - --force
          - --no-deps
          - --offline
          - --collections-path
          - "{{ scheduled_renewal_home }}/collections"
          - "{{ scheduled_renewal_home }}/collection.tar.gz"
      changed_when: true

- name: Remove the local package
  ansible.builtin.file:
    path: "{{ (scheduled_renewal_packed.stdout | from_json).path | dirname }}"
    state: absent
  delegate_to: localhost
  become: false
  check_mode: false
  changed_when: false

- name: Install the kuberevive-run command
  ansible.builtin.template:
    src: kuberevive-run.j2
    dest: "{{ scheduled_renewal_home }}/bin/kuberevive-run"
    owner: root
    group: root
    mode: "0755"
