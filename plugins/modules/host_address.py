#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: host_address
short_description: Give a node its old IP address back until the next boot
version_added: 1.0.0
description:
  - Adds the address that etcd, kube-apiserver or the kubelet are configured with to the interface that has another
    address of the same network. The new address stays. Needs the consent C(host.address_changed).
  - Refused if another node has the address, or if anything answers there, asked from this node and from the other
    control plane nodes.
  - The configuration of the network is not changed. Add the address there, or reserve it on the DHCP server.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the control plane of this node would
    stop.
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
- name: Give a node its old IP address back until the next boot
  kuberevive.cluster.host_address:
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
