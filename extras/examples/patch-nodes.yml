---
# Patches and reboots one node at a time. Stops before a reboot unless the node is proven to come back, and etcd to keep its quorum.
# Needs the command kuberevive, and an inventory with all that a login needs. Add your own drain and uncordon.
- name: Patch the nodes
  hosts: "{{ query('kuberevive.cluster.hosts') }}"
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  vars:
    this_node: "{{ ['--limit', inventory_hostname] + ansible_inventory_sources | map('regex_replace', '^', '--inventory=') | list }}"
  tasks:
    - name: Install the updates
      ansible.builtin.package:
        name: "*"
        state: latest # noqa: package-latest
      tags: [patch]

    # After the updates, because they may be what breaks the next boot.
    - name: Stop unless the node would come back, and etcd keeps its quorum
      ansible.builtin.command:
        argv: "{{ ['kuberevive', 'check-reboot'] + this_node }}"
      delegate_to: localhost
      become: false
      changed_when: false
      check_mode: false

    - name: Reboot
      ansible.builtin.reboot:
      tags: [reboot]

    - name: Wait until the node works again
      ansible.builtin.command:
        argv: "{{ ['kuberevive', 'diagnose'] + this_node }}"
      delegate_to: localhost
      become: false
      changed_when: false
      register: diagnosis
      until: diagnosis.rc == 0
      retries: 20
      delay: 15
      tags: [reboot]
