#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: addon_follow
short_description: Let the objects and pods of the cluster follow a new CA or address of its control plane
version_added: 1.1.0
description:
  - Changes the ConfigMaps C(cluster-info), C(kube-proxy) and C(kubeadm-config), which are saved on the node. After a
    move, names the other ConfigMaps and workloads that contain the old address. After M(kuberevive.cluster.keys_new),
    Secrets whose service account token is rejected get a new one, and root's copy of admin.conf is replaced on the
    control plane nodes.
  - Replaces the pods of kube-proxy, and after a change of the CA those of CoreDNS. Other pods with a service account of
    their own need the consent C(addon.replace_pods), for which the report lists them. These are the pods of kube-system
    and of DaemonSets in the network of their node, and with new keys the pods of all namespaces.
  - Pods are evicted one by one, within their disruption budgets. Storage drivers, pods with local data, and pods that
    nothing would create again are only named.
  - Needs the consent of that change or C(addon.repair_unfinished).
  - "C(rollback.yml) never undoes this repair: the control plane does not have its earlier CA or address."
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
- name: Let the objects and pods of the cluster follow a new CA or address of its control plane
  kuberevive.cluster.addon_follow:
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
