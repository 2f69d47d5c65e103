#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: upgrade_undo
short_description: Restore the manifests from before an interrupted upgrade
version_added: 1.0.0
description:
  - Only for components whose new image is not on the node, so that the new version has never run there. That does not
    follow if other images of the control plane are missing as well. The manifests come from the newest
    C(tmp/kubeadm-backup-manifests-*) that has the version of the other components. etcd is only changed if the upgrade
    has got no further, and all other members have the old version.
  - Needs the consent C(kubelet.upgrade_undo).
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the component would not start.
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
- name: Restore the manifests from before an interrupted upgrade
  kuberevive.cluster.upgrade_undo:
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
