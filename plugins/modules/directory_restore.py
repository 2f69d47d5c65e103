#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: directory_restore
short_description: Give a control plane node whose /etc/kubernetes was deleted its manifests again
version_added: 1.2.0
description:
  - They come from the backup. Without one, those of etcd and the control plane are made of their mirror pods, which are
    read from the files of etcd on that node. Other static pods, and fields that kubeadm does not write, are then lost.
  - A backup from before an upgrade is not used. Refused if etcd or the API server would get an older minor version than
    the one that has written the data.
  - Nothing is stopped, and etcd keeps its data. Later phases restore what the manifests name. The keys come from
    another node, a copy or the backup, or are made anew with the consent C(pki.new_keys).
  - Needs the consent C(kubelet.manifest_generated).
  - "C(rollback.yml) never undoes this repair: the kubelet would stop the control plane."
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
- name: Give a control plane node whose /etc/kubernetes was deleted its manifests again
  kuberevive.cluster.directory_restore:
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
