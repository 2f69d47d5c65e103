---
- name: Validate the variables
  kuberevive.cluster.preflight:
    variables_only: true
  run_once: true
- name: Accept the host key of the node
  kuberevive.cluster.host_keys:
    path: "{{ kuberevive_known_hosts }}"
  when: kuberevive_known_hosts | length > 0
  register: survey_keys

- name: Log in with that host key
  ansible.builtin.set_fact:
    # A variable of Ansible, so it cannot have the prefix of the role.
    ansible_ssh_common_args: "{{ survey_keys.ssh_common_args }}" # noqa: var-naming[no-role-prefix]
  when: kuberevive_known_hosts | length > 0

- name: Inspect the node
  kuberevive.cluster.node_info:
    sections: [kubelet, etcd, apiserver, controllers]

- name: Find the other nodes
  kuberevive.cluster.cluster_nodes:
  run_once: true
  register: survey_found

- name: Add them
  ansible.builtin.add_host:
    name: "{{ survey_address }}"
    groups: ["{{ survey_group }}"]
  loop: "{{ survey_found.new }}"
  loop_control:
    loop_var: survey_address
  changed_when: false
  run_once: true
