#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rbac_objects
short_description: Recreate missing objects of kubeadm
version_added: 0.1.0
description:
  - Recreates the missing roles, bindings and ConfigMaps that kubeadm creates in a new cluster of the same version.
    C(cluster-info) is created from admin.conf and the CA of this node, the ConfigMap of the kubelet from its kubelet
    configuration. The role and binding of CoreDNS are only recreated while it runs with its service account, and no
    other binding gives that account rights. Existing objects are not changed.
  - Uses the first kubeconfig of the node with full rights, else a certificate of the group system:masters that is only
    kept in memory.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because nodes could not join, or kubelets
    could not renew their certificates.
options:
  objects:
    description:
      - Recreates only these objects, each as NAME, NAMESPACE/NAME, KIND/NAME or KIND/NAMESPACE/NAME. A name alone
        stands for a role and its binding. Those that let anonymous requests or new nodes in still need the consent
        C(rbac.join_access).
      - Takes the place of the variable C(kuberevive_rbac_objects).
    type: list
    version_added: 2.1.0
    elements: str
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    version_added: 1.0.0
    elements: str
seealso:
  - module: kuberevive.cluster.rbac_bootstrap
    description: Recreates the default roles and bindings of Kubernetes itself.
  - module: kuberevive.cluster.kubeadm_config
    description: Reconstructs the ConfigMap kubeadm-config.
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
# Run these on all control plane nodes. One of them creates the objects.
- name: Let the kubelets renew their certificates again
  kuberevive.cluster.rbac_objects:
    objects: ["ClusterRoleBinding/kubeadm:node-autoapprove-certificate-rotation"]

- name: Recreate all missing objects of kubeadm, also those with which new nodes join
  kuberevive.cluster.rbac_objects:
    allow: [rbac.join_access]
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
