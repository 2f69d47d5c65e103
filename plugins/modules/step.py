#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: step
short_description: (internal) Run one step of the plan
version_added: 1.0.0
description:
  - Internal. Only the roles of this collection call this module, and any release may change or remove it.
  - Runs a step of any kind that is a single shell script, as M(kuberevive.cluster.judge) planned it.
  - Each kind is documented in the module of the same name, for example M(kuberevive.cluster.swap_off), which
    does the same but only runs steps of that kind.
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Plan the repairs of the hosts
  kuberevive.cluster.judge:
    phases: [host]
  run_once: true
  register: diagnosis

- name: Run the first step that is planned for this node
  kuberevive.cluster.step:
    step: "{{ diagnosis.steps[inventory_hostname] | first }}"
  when: inventory_hostname in diagnosis.steps
  register: repair

- name: Show what was changed
  ansible.builtin.debug:
    msg: "{{ repair.lines }}"
  when: repair is changed
"""

RETURN = r"""
lines:
  description: What was done, one sentence for each thing.
  returned: success
  type: list
  elements: str
  sample: ["disabled swap: /swapfile"]
backup:
  description: The directory on the node with the saved copies of overwritten files.
  returned: when something was overwritten
  type: str
  sample: /var/lib/kuberevive/20261120T233000Z-1f2e3d4c
kuberevive:
  description: The step's entry in the report, with kind, host, title, codes, state, lines, backup and msg.
  returned: always
  type: dict
"""
