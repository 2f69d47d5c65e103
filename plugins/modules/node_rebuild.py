#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: node_rebuild
short_description: Give a machine that was reset or installed again the files of a node
version_added: 1.1.0
description:
  - "The files come from a working node of the same role, with the names and addresses of this one: units, manifests,
    and the files that they name, such as the encryption configuration and the audit policy. Each certificate that names
    that node is issued again, with a new key. A worker gets no key of a CA or of an administrator. Without such a node,
    the machine gets its own files from the backup, and must have the same host name as then, and the same address
    unless the run has the consent to move it."
  - Refused before anything is written if a program is missing or of another minor version, if etcd or kube-apiserver
    still runs there, or if one of these two would be older than the data. Its etcd member and the API server beside it
    are kept from starting. Later phases renew expired certificates, start the kubelet, and replace the member or
    restore etcd. The Node object stays, with its labels and taints.
  - Needs the consent C(node.rebuild=HOST), or C(backup.restore=TIME) for the machines of the control plane.
  - "C(rollback.yml) never undoes this repair: the node is a part of the cluster again: drain and reset it to take it
    out."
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
- name: Give a machine that was reset or installed again the files of a node
  kuberevive.cluster.node_rebuild:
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
