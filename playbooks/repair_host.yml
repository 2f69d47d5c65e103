---
# Repairs what is wrong with the machines themselves: free-disk-space.yml under a name that says so.
- name: Repair what is wrong with the machines themselves
  ansible.builtin.import_playbook: kuberevive.cluster.free_disk_space
