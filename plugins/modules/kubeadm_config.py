#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeadm_config
short_description: Reconstruct the ConfigMap kubeadm-config from the running control plane
version_added: 0.1.0
description:
  - Derives the ClusterConfiguration from the manifests, the serving certificate and the kubeconfig of this control
    plane node. Then lets kubeadm generate manifests from it in a private directory, adds the settings that they lack,
    and generates them again.
  - Only if these manifests have the same flags, mounts and images as the running ones, the configuration is saved with
    C(kubeadm init phase upload-config kubeadm). Settings that it cannot contain, such as changed probes, are listed.
  - An existing ConfigMap is not changed.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because no node could join, and kubeadm
    could not upgrade the cluster.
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
- name: Reconstruct the ConfigMap kubeadm-config from the running control plane
  kuberevive.cluster.kubeadm_config:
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
