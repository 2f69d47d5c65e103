#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: encryption_flag
short_description: Give an API server C(--encryption-provider-config) back, which an upgrade with kubeadm may have
  dropped
version_added: 1.3.0
description:
  - "The flag names the file on the node whose keys decrypt all encrypted records in etcd. If only another control plane
    node has that file, it is copied first, through memory only. If the new kube-apiserver does not answer within 180
    seconds, the old manifest is restored. One that answers keeps the flag even if it is not ready: it may have
    encrypted Secrets."
  - If all control plane nodes have the file at that path, the flag is added to C(kubeadm-config), too, so that the next
    upgrade keeps it.
  - Needs the consent C(apiserver.encryption_flag).
  - "C(rollback.yml) never undoes this repair: an API server without the flag could not decrypt the records."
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
- name: Give an API server C(--encryption-provider-config) back, which an upgrade with kubeadm may have dropped
  kuberevive.cluster.encryption_flag:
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
