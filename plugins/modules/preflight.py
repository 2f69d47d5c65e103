#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: preflight
short_description: (internal) Check the inventory and the run's variables before any node is touched
version_added: 0.1.0
description:
  - Internal. Only the roles of this collection call this module, and any release may change or remove it.
  - Fails with one sentence for each problem.
  - Warns of a variable whose name resembles one of this collection.
options:
  allow:
    description: Names of what the operator consents to.
    type: list
    elements: str
    default: []
  variables_only:
    description: Whether the inventory is left unchecked, for a playbook that needs no groups.
    type: bool
    default: false
    version_added: 1.1.0
attributes:
  check_mode:
    description: Runs the same in check mode, because it changes nothing.
    support: full
author: The Kuberevive engineers (@kuberevive)
"""

EXAMPLES = r"""
- name: Check the inventory
  kuberevive.cluster.preflight:
    allow: "{{ kuberevive_allow | default([]) }}"
  run_once: true
  register: checked

- name: Show the consents as they were understood
  ansible.builtin.debug:
    msg: "{{ checked.allow }}"
  run_once: true
"""

RETURN = r"""
problems:
  description: What is wrong, a sentence each.
  type: list
  elements: str
  returned: always
  sample: ["host m1 is in both groups, masters and workers: leave it in masters only"]
allow:
  description: The consents, as a list.
  type: list
  elements: str
  returned: success
  sample: [etcd.member_data_lost]
"""
