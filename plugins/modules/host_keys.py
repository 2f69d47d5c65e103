#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine."""

from __future__ import annotations

DOCUMENTATION = r"""
module: host_keys
short_description: Accept the SSH host key that a node currently presents
version_added: 1.0.0
description:
  - Writes the host keys of the node to a file of their own, and returns the options with which SSH uses it.
  - A node that the operator's C(~/.ssh/known_hosts) already has keeps its key from there. If the node then presents a
    different key, the login is refused.
options:
  path:
    description: The file on the control machine. Keys are added to it.
    type: path
    required: true
attributes:
  check_mode:
    description: Can run in check_mode; it writes no file then.
    support: full
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Accept the host key
  kuberevive.cluster.host_keys:
    path: inventory/my.known_hosts
  register: keys

- name: Log in with that host key from now on
  ansible.builtin.set_fact:
    ansible_ssh_common_args: "{{ keys.ssh_common_args }}"
"""

RETURN = r"""
ssh_common_args:
  description: The value for C(ansible_ssh_common_args).
  returned: always
  type: str
  sample: -o 'UserKnownHostsFile=~/.ssh/known_hosts /srv/inventory/my.known_hosts'
"""
