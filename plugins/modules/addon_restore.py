#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: addon_restore
short_description: Create a deleted CoreDNS or kube-proxy again
version_added: 1.0.0
description:
  - Runs C(kubeadm init phase addon) with the configuration in C(kubeadm-config), and waits for a ready pod. Its
    ConfigMap, Service, account and roles keep their content; changes that were made to the deleted Deployment or
    DaemonSet are lost. Without its ConfigMap, CoreDNS gets the defaults of kubeadm, and kube-proxy is only reported,
    unless the cluster begins anew (C(etcd.start_empty)).
  - Needs the C(kubeadm) of the cluster's minor version on the node, and the consent C(addon.missing) or
    C(etcd.start_empty).
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because pods depend on the add-on.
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
- name: Create a deleted CoreDNS or kube-proxy again
  kuberevive.cluster.addon_restore:
    allow: [addon.missing] # read in docs/consents.md what this consent allows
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
