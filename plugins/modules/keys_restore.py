#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: keys_restore
short_description: Restore the CAs and service account keys of the cluster on a control plane node
version_added: 1.0.0
description:
  - Copies a missing, damaged or wrong certificate or key from another control plane node. It is encrypted on the way,
    and only written if it has the public key that was judged to be right. A node that has no CA key, and needs none,
    does not get one.
  - Without another node, sa.pub is derived from sa.key, and ca.crt is taken from a kubeconfig if it matches ca.key.
    Then the control plane nodes are searched for a copy of the key. The cluster's backup comes last. Keys that were
    replaced on all control plane nodes are only put back with the consent C(pki.old_keys).
  - If the nodes have different keys, the right one must be proven by what it has signed. Otherwise, if several nodes
    have the same wrong key, if a control plane node was not inspected, or if the node may belong to another cluster,
    the consent C(pki.keys_from=HOST) must name a node with the right ones. Refused during a rotation.
  - Later phases renew the certificates that a wrong CA has signed, and restart the components that have loaded a wrong
    key.
  - "C(rollback.yml) never undoes this repair: the earlier keys were damaged or not those of the cluster; they are in
    the run directory."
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
- name: Restore the CAs and service account keys of the cluster on a control plane node
  kuberevive.cluster.keys_restore:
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
