---
# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.
# Makes what works now last beyond the next boot: repairs what check-reboot.yml finds, and restarts nothing. Exit code 0: every node would
# come back; 2: one would not, or that could not be determined.
- name: Diagnose every node and plan the repairs
  ansible.builtin.import_playbook: kuberevive.cluster.plan
  vars:
    survey_next_boot: true # judges each node as it will be after its next boot

- name: Repair what the next boot will use
  hosts: >-
    {{ ['kr_host', 'kr_pki_identity', 'kr_pki_trust', 'kr_pki', 'kr_kubelet', 'kr_controllers'] | select('in', groups)
       | map('extract', groups) | flatten | unique }}
  gather_facts: false
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.survey
        tasks_from: repair_reboot
        rolespec_validate: false
      vars:
        survey_phases: [host, pki_identity, pki_trust, pki, kubelet, controllers]

- name: Verify and report
  ansible.builtin.import_playbook: kuberevive.cluster.verify
  vars:
    survey_next_boot: true # judges each node as it will be after its next boot
