#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_register
short_description: Register a node again whose Node object was deleted
version_added: 1.0.0
description:
  - Restarts the kubelet, which creates the Node object only when it starts. A control plane node of C(kubeadm) gets its
    label and taint back, as with M(kuberevive.cluster.node_mark). Other labels, taints and annotations are lost.
  - "Needs the consent C(node.register), unless etcd was restored: somebody may have deleted the object to retire the
    node."
  - Refused unless an API server says, directly before, that no Node has that name.
  - "C(rollback.yml) never undoes this repair: without the Node object, the pods of the node would be deleted."
options:
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    elements: str
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Register a node again whose Node object was deleted
  kuberevive.cluster.node_register:
"""

RETURN = r"""
lines:
  description: The changes, one sentence each.
  returned: success
  type: list
  elements: str
backup:
  description: The directory on the node with the saved copies of overwritten and moved files.
  returned: if there are any
  type: str
  sample: /var/lib/kuberevive/20261120T233000Z-1f2e3d4c
findings:
  description: The findings that this module repairs, each with C(code), C(severity) and C(summary).
  returned: if O(step) is not set
  type: list
  elements: dict
kuberevive:
  description: The step's entry in the report, with kind, host, title, codes, state, lines, backup and msg.
  returned: if there was something to do
  type: dict
"""
