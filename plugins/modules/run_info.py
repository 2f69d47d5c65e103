#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: run_info
short_description: List the runs that changed a node
version_added: 1.0.0
description:
  - Reads the journals and the size of the saved files that earlier runs left on the node.
options:
  show:
    description:
      - What to print. V(node) is a table of the runs of this node.
      - V(all) asks no node, and prints one table of what earlier tasks have read on the hosts of the play. Use it with
        C(run_once).
    type: str
    choices: [node, nothing, all]
    default: node
    version_added: 1.1.0
attributes:
  check_mode:
    description: Can run in check_mode and returns the same.
    support: full
notes:
  - Needs no Python and no temporary file on the node.
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: List the runs that changed the node
  kuberevive.cluster.run_info:
  register: info

- name: Show the id of the latest run
  ansible.builtin.debug:
    msg: "{{ info.runs[-1].run }}"
  when: info.runs | length > 0
"""

RETURN = r"""
runs:
  description: The runs, by the time of their start. For each, C(run) is its id, C(kib) the size of its saved files,
    C(repairs) is a list of what it did, and C(undo) says of each of these whether it can be undone.
  returned: unless O(show=all)
  type: list
  elements: dict
"""
