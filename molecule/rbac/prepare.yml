---
- name: Prepare
  ansible.builtin.import_playbook: ../default/break.yml
  vars:
    faults: {rbac.kubeadm_objects_deleted: m1}
    expected: [rbac.kubeadm_object_missing@m1]
