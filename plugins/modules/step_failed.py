#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: step_failed
short_description: Record a failed repair for the report
version_added: 0.1.0
description:
  - Used in the rescue of every layer's role, so that the repairs of other nodes continue.
  - Reads C(ansible_failed_task) and C(ansible_failed_result), which a rescue has.
options:
  step:
    description: The step that failed, for its kind, title and codes. By default, the action and the name of the failed
      task are reported.
    type: dict
  result:
    description: The result of the failed task; C(ansible_failed_result) by default.
    type: dict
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
msg:
  description: The failure's message.
  type: str
  returned: always
  sample: "free disk space: contact with m2 was lost"
"""
