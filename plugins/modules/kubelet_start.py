#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubelet_start
short_description: Enable and start the kubelet
version_added: 0.1.0
description:
  - Enables and starts the unit, and waits up to 60 seconds until the kubelet is healthy, or has exited three times.
  - If etcd is down on a control plane node and kube-apiserver is still running, kube-apiserver is stopped first,
    because it would keep the kubelet from starting etcd.
  - Needs the consent C(node.end_maintenance) on a cordoned node, C(node.register) if the Node object was deleted, and
    C(node.restart_kubelet) if the kubelet would end a running pod.
  - Refused if the unit is masked, or if the kubelet would start etcd without its data as a new cluster.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the kubelet would not start after
    the next boot.
options:
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    version_added: 1.0.0
    elements: str
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Enable and start the kubelet
  kuberevive.cluster.kubelet_start:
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
