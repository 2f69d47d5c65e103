---
# Generated from plugins/plugin_utils/_repair/phases.py: change it there, then `make generated`.
# Repairs a cluster that did not come back after a power loss: all repairs, in order of dependency, verified at the end. --check prints the
# steps without running them. The exit code describes the state of the cluster.
- name: Diagnose every node and plan the repairs
  ansible.builtin.import_playbook: kuberevive.cluster.plan
  vars:
    kuberevive_etcd_compare: true # however long ago the power loss was
    survey_is_recovery: true # always ends with the canaries, and repairs what they reveal

- name: "End a shutdown that has lost its controller"
  hosts: "{{ groups['kr_shutdown'] | default([]) }}"
  gather_facts: false
  tags: [shutdown]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.host
        tasks_from: shutdown
        rolespec_validate: false

- name: "Rebuild nodes that were reset or installed again"
  hosts: "{{ groups['kr_rebuild'] | default([]) }}"
  gather_facts: false
  tags: [rebuild]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.host
        tasks_from: rebuild
        rolespec_validate: false

# Before anything is started, because a surviving member that starts again could fill an empty one and form a quorum with it.
- name: "Keep etcd members and pods without their data from starting"
  hosts: "{{ groups['kr_etcd_hold'] | default([]) }}"
  gather_facts: false
  tags: [etcd]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.etcd
        tasks_from: hold
        rolespec_validate: false

- name: "Free disk space, disable swap, start services"
  hosts: "{{ groups['kr_host'] | default([]) }}"
  gather_facts: false
  tags: [host]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.host
        rolespec_validate: false

- name: "Keep etcd members on previously full disks from starting"
  hosts: "{{ groups['kr_etcd_hold'] | default([]) }}"
  gather_facts: false
  tags: [etcd]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.etcd
        tasks_from: hold
        rolespec_validate: false

- name: "Repair container runtimes"
  hosts: "{{ groups['kr_runtime'] | default([]) }}"
  gather_facts: false
  tags: [runtime]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.runtime
        rolespec_validate: false

- name: "Restore the CAs and service account keys of the cluster"
  hosts: "{{ groups['kr_pki_identity'] | default([]) }}"
  gather_facts: false
  tags: [pki]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.pki
        tasks_from: identity
        rolespec_validate: false

- name: "Give all nodes the current CA certificates"
  hosts: "{{ groups['kr_pki_trust'] | default([]) }}"
  gather_facts: false
  tags: [pki]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.pki
        tasks_from: trust
        rolespec_validate: false

- name: "Renew control plane certificates"
  hosts: "{{ groups['kr_pki'] | default([]) }}"
  gather_facts: false
  tags: [pki]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.pki
        rolespec_validate: false

- name: "Repair and start kubelets"
  hosts: "{{ groups['kr_kubelet'] | default([]) }}"
  gather_facts: false
  tags: [kubelet]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.kubelet
        rolespec_validate: false

- name: "Repair etcd members, one at a time"
  hosts: "{{ groups['kr_etcd'] | default([]) }}"
  serial: 1
  gather_facts: false
  tags: [etcd]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.etcd
        rolespec_validate: false

- name: "Add the etcd members that a restore has left behind"
  hosts: "{{ groups['kr_etcd_again'] | default([]) }}"
  serial: 1
  gather_facts: false
  tags: [etcd]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.etcd
        rolespec_validate: false

- name: "Repair encryption at rest, one API server at a time"
  hosts: "{{ groups['kr_apiserver_encryption'] | default([]) }}"
  gather_facts: false
  tags: [encryption]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.apiserver
        tasks_from: encryption
        rolespec_validate: false

- name: "Repair API servers, one at a time"
  hosts: "{{ groups['kr_apiserver'] | default([]) }}"
  gather_facts: false
  tags: [apiserver]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.apiserver
        rolespec_validate: false

- name: "Recreate default roles and bindings"
  hosts: "{{ groups['kr_rbac'] | default([]) }}"
  gather_facts: false
  tags: [rbac]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.rbac
        rolespec_validate: false

- name: "Repair schedulers and controller managers"
  hosts: "{{ groups['kr_controllers'] | default([]) }}"
  gather_facts: false
  tags: [controllers]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.controllers
        rolespec_validate: false

- name: "Approve serving certificates of kubelets"
  hosts: "{{ groups['kr_kubelet_serving'] | default([]) }}"
  gather_facts: false
  tags: [kubelet]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.kubelet
        tasks_from: serving
        rolespec_validate: false

- name: "Finish an upgrade that has stopped, one control plane node at a time"
  hosts: "{{ groups['kr_upgrade'] | default([]) }}"
  serial: 1
  gather_facts: false
  tags: [upgrade]
  tasks:
    - name: Run the due repairs
      ansible.builtin.import_role:
        name: kuberevive.cluster.apiserver
        tasks_from: upgrade
        rolespec_validate: false

- name: Verify and report
  ansible.builtin.import_playbook: kuberevive.cluster.verify
  vars:
    kuberevive_etcd_compare: true # however long ago the power loss was
    survey_is_recovery: true # always ends with the canaries, and repairs what they reveal
