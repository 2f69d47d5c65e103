#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: upgrade_finish
short_description: Finish an upgrade that has stopped, with the node's own kubeadm
version_added: 2.1.0
description:
  - Waits until all members of etcd and the control plane work, saves a verified snapshot of etcd, and checks that the
    disk has room for kubeadm's copy of the data. It then runs C(kubeadm upgrade apply), or C(kubeadm upgrade node) if
    another node has applied the upgrade. kubeadm runs as a unit of systemd, so it goes on if the connection is lost.
    Its output is in the run directory.
  - What the node's manifests have beyond C(kubeadm-config), such as C(--encryption-provider-config), is given to
    kubeadm as patches. Refused if a node that is upgraded already shows that the new version rejects one of these
    flags. The options of the earlier call are not known, and are not repeated.
  - Control plane nodes are upgraded one at a time, first those on which kubeadm has stopped. No package is installed,
    no node is drained, and no kubelet is upgraded. Refused if the node's kubeadm is not of the new version, or if an
    installer such as Kubespray runs it.
  - Needs the consent C(upgrade.finish).
  - "C(rollback.yml) never undoes this repair: the newer programs have written to etcd."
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
- name: Finish an upgrade that has stopped, with the node's own kubeadm
  kuberevive.cluster.upgrade_finish:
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
