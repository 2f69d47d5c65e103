#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: shutdown
short_description: Stop a whole cluster in order, and switch its machines off
version_added: 2.0.0
description:
  - Stops the applications, unmounts their volumes, stops the storage, the control plane and etcd, and powers off.
  - It only shows that plan, unless the command line has C(-e kuberevive_shutdown_confirm=true). Without a deadline, a
    warning also needs C(-e kuberevive_shutdown_force=true).
  - Use it with C(run_once), in a play with all hosts of the cluster. The role C(shutdown) adds checks and a backup.
options:
  do:
    description: V(check) only validates the request, and contacts no node.
    type: str
    choices: [check, stop]
    default: stop
  within:
    description: The time from the start of the playbook until all machines must be off, such as V(120s). At least 40 s.
    type: raw
  back_on:
    description: The day until which the certificates must last, as a date or as V(14d). Needs an earlier inspection.
    type: raw
  storage_namespaces:
    description: Further namespaces whose pods serve volumes, and so must outlive the applications.
    type: list
    elements: str
  concerns:
    description: Sentences from earlier tasks that speak against the shutdown.
    type: list
    elements: str
attributes:
  check_mode:
    description: Shows the plan, and changes nothing.
    support: full
notes:
  - Needs systemd on the nodes, and neither Python nor an API server.
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Switch the cluster off within two minutes
  kuberevive.cluster.shutdown:
    within: 120s
  run_once: true
  register: stop

- name: Fail if a machine was not switched off cleanly
  ansible.builtin.fail:
    msg: "{{ stop.ending }}"
  when: stop.ending | default('') | length > 0
  run_once: true
"""

RETURN = r"""
prepares:
  description: Whether the checks and the backup are due, because there is neither a deadline nor force.
  returned: with O(do=check)
  type: bool
due:
  description: True if nothing was stopped, because a yes is missing.
  returned: in that case
  type: bool
lines:
  description: The warnings.
  returned: if nothing was stopped
  type: list
  elements: str
ending:
  description: Why the run should end with an error; empty if it should not.
  returned: success, with O(do=stop)
  type: str
"""
