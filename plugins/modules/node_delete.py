#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_delete
short_description: Delete the Node object of a node that will not come back
version_added: 1.0.0
description:
  - Its pods are then started on other nodes. If it holds volumes or pods of StatefulSets, these are freed first, with
    the proof that M(kuberevive.cluster.node_fence) needs. The object is kept as a file in the run directory. The
    C(ClusterStatus) of kubeadm (up to 1.21) also loses the node, because C(kubeadm join) would query its etcd.
  - Needs the consents C(host.gone=HOST) and C(node.gone=HOST). Refused if the node is reachable, or if its kubelet
    renews its lease.
  - "C(rollback.yml) never undoes this repair: the object is in the run directory; a kubelet creates its own when it
    starts."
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
- name: Delete the Node object of a node that will not come back
  kuberevive.cluster.node_delete:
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
