#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: hosts_entry
short_description: Add the API server's name to /etc/hosts
version_added: 1.0.0
description:
  - Uses the address that the other nodes have there. Refused if none of them has one, or if they differ. If each
    control plane node uses its own API server by that name, as with sealos, so does this one. Needs the consent
    C(repair.apply=hosts_entry).
  - If cloud-init writes C(/etc/hosts) again at every boot, the result says so.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the kubelet would not find the API
    server.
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
- name: Add the API server's name to /etc/hosts
  kuberevive.cluster.hosts_entry:
    allow: [repair.apply=hosts_entry] # read in docs/consents.md what this consent allows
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
