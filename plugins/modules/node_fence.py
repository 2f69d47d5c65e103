#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_fence
short_description: Free the pods and volumes of a node that is proven to write no more
version_added: 2.0.0
description:
  - Sets the taint C(node.kubernetes.io/out-of-service), and waits until the pods are gone and their volumes detached.
    If the node's kubelet is older than 1.28, it also deletes these pods and marks the volumes as unused. Pods without a
    controller are saved in the run directory first. No claim is deleted, and no finalizer is removed.
  - If SSH shows that the node runs no kubelet and none of these pods, and has no volume mounted, or if its
    C(kuberevive_fence_command) says C(off) and rules out a saved guest, it needs the consent C(node.free_pods=HOST).
    Otherwise it needs C(node.is_off=HOST), which only counts in the bound form that the refusal gives.
  - Refused, whatever is allowed, if the machine shows a sign of life, or if the cluster has another fencing operator.
  - "C(rollback.yml) never undoes this repair: the pods run elsewhere; a recovery removes the taint after the node's
    next boot."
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
- name: Free the pods and volumes of a node that is proven to write no more
  kuberevive.cluster.node_fence:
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
