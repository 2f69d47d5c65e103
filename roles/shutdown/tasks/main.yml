---
- name: Validate the request
  ansible.builtin.import_tasks: inventory.yml

- name: Check the next boot, and make a backup
  ansible.builtin.include_tasks: prepare.yml
  when: shutdown_request.prepares

- name: Stop the cluster, and power off
  kuberevive.cluster.shutdown:
    within: "{{ kuberevive_shutdown_within }}"
    back_on: "{{ kuberevive_shutdown_back_on }}"
    storage_namespaces: "{{ kuberevive_storage_namespaces }}"
    concerns: "{{ shutdown_concerns if shutdown_request.prepares else [] }}"
  run_once: true
  register: shutdown_result

- name: Fail if the cluster was not stopped
  ansible.builtin.fail:
    msg: "{{ shutdown_result.ending }}"
  when: shutdown_result.ending | length > 0
  run_once: true
