#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: address_move
short_description: Move a node to its new IP address
version_added: 1.0.0
description:
  - For a node that cannot get its old address back, also the only control plane node, or all of them. Needs the consent
    C(host.address_move=HOST:ADDRESS) or C(host.addresses_move). Its etcd member keeps its ID and its data.
  - Adds the new address to the certificates that have the old one. Then replaces the address in the kubeconfigs, in the
    settings of the kubelet, in the static pod manifests, and for the names of the control plane in C(/etc/hosts). The
    next run continues after an interrupted one.
  - If the rest of the cluster works without the node, a verified snapshot is saved and the etcd member list is changed
    first, and the play must work on one host at a time (C(serial)). Otherwise M(kuberevive.cluster.address_follow),
    M(kuberevive.cluster.address_members) and M(kuberevive.cluster.addon_follow) finish the move.
  - Refused if etcd still answers at the old address, or does not run as a static pod. Load balancers and DNS are not
    changed.
  - "C(rollback.yml) never undoes this repair: the node does not have its old address, and the etcd member list has the
    new one."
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
- name: Move a node to its new IP address
  kuberevive.cluster.address_move:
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
