---
- name: Validate the inventory and the variables
  kuberevive.cluster.preflight:
    allow: "{{ kuberevive_allow }}"
  run_once: true

- name: Inspect every node
  kuberevive.cluster.node_info:
    sections: [pki, kubelet, etcd, apiserver]
    control_plane: true

- name: Verify the backup
  kuberevive.cluster.backup:
    do: verify
    location: "{{ lookup('kuberevive.cluster.place', 'kuberevive_backup') }}"
    endpoint: "{{ kuberevive_backup_endpoint }}"
    key: "{{ lookup('kuberevive.cluster.place', 'kuberevive_backup_key') }}"
  run_once: true
