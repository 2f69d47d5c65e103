#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubelet_relist
short_description: Restart a kubelet that has a stale view of the API or of a file
version_added: 1.0.0
description:
  - After a restore of etcd, a kubelet waits for changes after the revisions that it has seen, and sees no new pods.
  - The new kubelet ends the pods that the API does not have. If such a pod has a volume with data, this needs the
    consent C(node.end_pods). If it may end another running pod, this needs C(node.restart_kubelet).
  - Also restarts a kubelet that keeps the condition C(DiskPressure) although its disks have room, if no node takes
    pods.
  - This repair only starts or stops something, so there is nothing to undo.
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
- name: Restart a kubelet that has a stale view of the API or of a file
  kuberevive.cluster.kubelet_relist:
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
