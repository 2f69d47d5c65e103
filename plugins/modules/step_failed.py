#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: step_failed
short_description: (internal) Record a failed repair for the report
version_added: 0.1.0
description:
  - Internal. Only the roles of this collection call this module, and any release may change or remove it.
  - Used in the rescue of every layer's role, so that the repairs of other nodes continue.
  - Reads C(ansible_failed_task) and C(ansible_failed_result), which a rescue has.
options:
  rounds:
    description: The kinds of the planned steps, in the rounds that M(kuberevive.cluster.judge) returns.
    type: list
    elements: list
    version_added: 2.0.0
attributes:
  check_mode:
    description: Runs the same in check mode.
    support: full
author: The Kuberevive engineers (@kuberevive)
"""

EXAMPLES = r"""
- name: Repair the node, and continue after a failure
  block:
    - name: Disable swap
      kuberevive.cluster.swap_off:
  rescue:
    - name: Record the failure and continue on the other nodes
      kuberevive.cluster.step_failed:
      register: failure

    - name: Show why the repair failed
      ansible.builtin.debug:
        msg: "{{ failure.msg }}"
"""

RETURN = r"""
kind:
  description: Which kind of step it was.
  type: str
  returned: always
  sample: disk_space
rounds:
  description: The rounds that the node still runs after this failure.
  type: list
  elements: list
  returned: always
msg:
  description: The failure's message.
  type: str
  returned: always
  sample: "free disk space: contact with m2 was lost"
"""
