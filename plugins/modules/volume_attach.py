#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: volume_attach
short_description: Delete a VolumeAttachment that does not tell the truth about a living node
version_added: 2.0.0
description:
  - Right before that, the node must show that it has not mounted the volume, and runs no pod that has it. The object is
    saved on a control plane node. Its finalizer stays, so the driver detaches the volume. kube-controller-manager
    notices that within about a minute, and attaches the volume where its pod is.
  - Needs the consent C(node.volume_stuck).
  - "C(rollback.yml) never undoes this repair: Kubernetes attaches the volume where its pod is."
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
- name: Delete a VolumeAttachment that does not tell the truth about a living node
  kuberevive.cluster.volume_attach:
    allow: [node.volume_stuck] # read in docs/consents.md what this consent allows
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
