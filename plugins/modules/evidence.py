#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: evidence
short_description: Collect logs and facts of the nodes, without secrets
version_added: 1.0.0
description:
  - Copies the logs of the last day (kubelet, container runtime, control plane, kernel), disks and processes of a node
    to the control machine. They are kept until the end of the run, or until O(pack) has written the archive.
  - The archive also gets the facts behind the run's last report, so that C(kuberevive diagnose --evidence) can judge
    it. Without such a report, O(pack) first reads what a diagnosis would read after M(kuberevive.cluster.node_info).
  - Keys, tokens, passwords and credentials in URLs are replaced on the node. Read the files before you give them to
    others, because a log can contain secrets of an unusual form.
options:
  directory:
    description: Directory of the archive on the control machine.
    type: path
    required: true
  hosts:
    description: With O(pack), first collects the logs of these hosts, so that one task does it all.
    type: list
    elements: str
    default: []
  pack:
    description: Write one archive of everything that this run has collected, with an index, instead of
      collecting.
    type: bool
    default: false
attributes:
  check_mode:
    description: Can run in check_mode; it does the same then, because it changes no node.
    support: full
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Collect the logs
  kuberevive.cluster.evidence:
    directory: /srv/incidents

- name: Pack the logs of all nodes
  kuberevive.cluster.evidence:
    directory: /srv/incidents
    pack: true
  run_once: true
  register: packed

- name: Show the archive to attach to the ticket
  ansible.builtin.debug:
    msg: "{{ packed.path }}"
  run_once: true
"""

RETURN = r"""
not_written:
  description: Why the logs or the archive could not be written.
  returned: if that is so
  type: str
path:
  description: The archive.
  returned: with O(pack)
  type: str
  sample: /srv/incidents/evidence-20261120T233000Z-1f2e3d4c.tar.gz
"""
