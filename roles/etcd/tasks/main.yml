---
- name: Inspect the nodes and run the due repairs
  ansible.builtin.include_role:
    name: kuberevive.cluster.survey
    tasks_from: repair
    rolespec_validate: false
  vars:
    survey_phases: [etcd]

# Which data is the best may only be known after other members were started, in their turn.
- name: Revisit the members that were processed before the restore source
  ansible.builtin.add_host:
    name: "{{ etcd_earlier }}"
    groups: [kr_etcd_again]
  loop: "{{ ansible_play_hosts_all[: ansible_play_hosts_all.index(inventory_hostname)] }}"
  loop_control:
    loop_var: etcd_earlier
  when: "'etcd_quorum_restore' in survey_diagnosis.kinds"
  changed_when: false
