#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: key_mode
short_description: Take private keys from users who do not need them
version_added: 1.0.0
description:
  - "Sets the mode of private keys that only the control plane uses to 0600 if every user of the node can read them:
    those of its CAs, of service accounts' tokens, of kube-apiserver and etcd as servers, and the kubeconfigs of
    kube-controller-manager and kube-scheduler. A group other than that of root keeps its right to read, as a control
    plane that does not run as root needs it."
  - Refused for a key that a running process could not read any more, or whose component is not running, and for the
    keys of clients and C(admin.conf), which monitoring, backups or users may have been given on purpose.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because every user of the node could read
    private keys again.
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
- name: Take private keys from users who do not need them
  kuberevive.cluster.key_mode:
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
