#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: apiserver_etcd_servers
short_description: Remove a control plane node that will not come back from C(--etcd-servers) of kube-apiserver
version_added: 1.0.0
description:
  - Only for nodes that the consent C(host.gone=HOST) names. The kubelet restarts kube-apiserver, on one node at a time.
    If the new one is not ready within 180 seconds, the old manifest is restored, and the other nodes are not changed.
  - The same list in the C(extraArgs) of C(kubeadm-config) is changed, too, so that the next upgrade keeps the repair.
  - "C(rollback.yml) never undoes this repair: the etcd member that it removed from the list no longer exists."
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
- name: Remove a control plane node that will not come back from C(--etcd-servers) of kube-apiserver
  kuberevive.cluster.apiserver_etcd_servers:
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
