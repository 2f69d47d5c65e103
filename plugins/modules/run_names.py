#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: run_names
short_description: (internal) Check that the nodes have the earlier runs which the operator has named
version_added: 2.0.0
description:
  - Internal. Only the roles of this collection call this module, and any release may change or remove it.
  - Reads the journals of all reachable hosts of the play, if a run is named. Use it with C(run_once).
  - Warns of each consent C(backup.remove=RUN) in C(kuberevive_allow) whose run no node has.
options:
  run:
    description: Id of a run that is to be undone. If no node has it, the task fails and lists the runs that exist.
    type: str
  also:
    description: Names of repairs of that run. An unknown name fails the task; a repair that the run did not make gives
      a warning.
    type: list
    elements: str
    default: []
attributes:
  check_mode:
    description: Runs the same in check mode, because it changes nothing.
    support: full
notes:
  - Requires M(kuberevive.cluster.node_info) to have run for the hosts before.
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Check that the run exists
  kuberevive.cluster.run_names:
    run: 20261220T031500Z-0a1b2c3d
  run_once: true
  register: named

- name: Show the latest run
  ansible.builtin.debug:
    msg: "{{ named.runs | last }}"
"""

RETURN = r"""
runs:
  description: The ids of the runs that were found, the oldest first. Empty if no run is named.
  returned: success
  type: list
  elements: str
msg:
  description: Which name is unknown, and which exist.
  returned: failure
  type: str
"""
