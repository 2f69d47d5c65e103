#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubeconfig_refresh
short_description: Update the client certificate in old copies of admin.conf
version_added: 0.1.0
description:
  - Replaces the client certificate and key in copies of admin.conf in home directories, which are never renewed
    otherwise.
  - Only if the old certificate has the subject of admin.conf, was signed by the CA of this cluster and has not changed
    since it was inspected. Other users, clusters and contexts in the file are kept; its mode becomes 0600. An empty
    copy that belongs to root is replaced with admin.conf.
  - A copy that another user can write is only updated with the consent C(pki.user_kubeconfig), and with the rights of
    that user.
  - Refused if admin.conf itself is not valid. The old file is saved on the node.
  - "C(rollback.yml) never undoes this repair: a user's own file is not written again: copy it from the run directory."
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
- name: Update the client certificate in old copies of admin.conf
  kuberevive.cluster.kubeconfig_refresh:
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
