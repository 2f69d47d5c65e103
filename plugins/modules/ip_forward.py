#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: ip_forward
short_description: Turn on IPv4 forwarding, also after a reboot
version_added: 1.0.0
description:
  - Sets C(net.ipv4.ip_forward) to 1 now, and in C(/etc/sysctl.d/zz-kuberevive.conf), which is read after all other
    files there. Files that set it to 0 are listed and not changed. Needs the consent C(repair.apply=ip_forward).
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because pods of this node could not connect
    to anything.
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
- name: Turn on IPv4 forwarding, also after a reboot
  kuberevive.cluster.ip_forward:
    allow: [repair.apply=ip_forward] # read in docs/consents.md what this consent allows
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
