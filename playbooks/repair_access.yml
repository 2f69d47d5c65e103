---
# Repairs roles, bindings, webhooks and controllers: recreate-rbac.yml under a name that says so.
- name: Repair roles, bindings, webhooks and controllers
  ansible.builtin.import_playbook: kuberevive.cluster.recreate_rbac
