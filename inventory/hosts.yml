---
# Copy this file, enter your hosts, and use it with -i: ansible-playbook -i inventory/my.yml playbooks/diagnose.yml
# Or let `kuberevive make-inventory root@ADDRESS -o prod/` write one, with a place for the cluster's settings (docs/settings.md).
# Log in as root, or as a user with sudo (then ansible_become: true, and -K if sudo asks for a password).
all:
  vars:
    ansible_user: root
  children:
    masters: # every control plane node
      hosts:
        m1: {ansible_host: 192.0.2.11}
        m2: {ansible_host: 192.0.2.12}
        m3: {ansible_host: 192.0.2.13}
    workers: # every other node
      hosts:
        w1: {ansible_host: 192.0.2.21}
