#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeconfig_fetch
short_description: Copy an administrator's kubeconfig to the control machine
version_added: 1.0.0
description:
  - Reads C(admin.conf) of the first control plane node that has one. It is encrypted on the node, and never part of a
    result.
  - As the server, it uses the first API server that responds to the control machine with a valid certificate, the one
    in C(admin.conf) first.
  - M(kuberevive.cluster.node_info) must have inspected the nodes in this run.
options:
  path:
    description: The file to write, readable by its owner only. An existing file with other content is moved away.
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
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Fetch the kubeconfig
  kuberevive.cluster.kubeconfig_fetch:
    path: ~/.kube/production
  run_once: true
  register: fetched

- name: List the nodes with it
  ansible.builtin.command:
    argv: [kubectl, --kubeconfig, "{{ fetched.path }}", get, nodes]
  delegate_to: localhost
  become: false
  changed_when: false
  run_once: true
"""

RETURN = r"""
path:
  description: The file.
  returned: success
  type: str
  sample: /home/ops/.kube/production
server:
  description: The URL of the API server in it.
  returned: success
  type: str
  sample: https://10.0.0.11:6443
"""
