#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: upgrade_undo
short_description: Take back an upgrade that has stopped
version_added: 1.0.0
description:
  - Restores the manifests from the newest C(tmp/kubeadm-backup-manifests-*) that has the old version, and moves those
    that kubeadm has prepared to the run directory. That is safe while no API server of a newer minor version has run,
    and C(kubeadm-config) has the old version. Later, it is only done by C(restore-etcd.yml), with a snapshot from
    before the upgrade and the consent to restore it. Refused if a kubelet would be newer than the API server.
  - An etcd that works keeps its new version. One that does not start only goes back if its data has the old version.
  - Needs the consent C(upgrade.go_back). If the new images are not on the node, so that the new version has never run
    there, C(kubelet.upgrade_undo) allows it, too. That does not follow if other images of the control plane are
    missing.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the upgrade would be half done
    again.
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
- name: Take back an upgrade that has stopped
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
