#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rbac_bootstrap
short_description: Restart one kube-apiserver, which recreates the bootstrap roles and bindings
version_added: 0.1.0
description:
  - When it starts, kube-apiserver recreates the roles and bindings of its version and adds missing rules and subjects.
    It removes nothing.
  - Stops one kube-apiserver (TERM, then KILL after 30 seconds) and waits until the new one is ready, which includes
    these objects.
  - Uses a control plane node whose kube-apiserver is not ready anyway, else one without a leading controller.
  - This repair only starts or stops something, so there is nothing to undo.
options:
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    version_added: 1.0.0
    elements: str
seealso:
  - module: kuberevive.cluster.rbac_objects
    description: Recreates the roles, bindings and ConfigMaps of kubeadm.
  - module: kuberevive.cluster.rbac_autoupdate
    description: Repairs default roles that kube-apiserver is told not to update.
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
# Run these on all control plane nodes. One API server is restarted.
- name: Recreate the default roles and bindings of Kubernetes, such as system:kube-scheduler
  kuberevive.cluster.rbac_bootstrap:

- name: Recreate those of kubeadm
  kuberevive.cluster.rbac_objects:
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
