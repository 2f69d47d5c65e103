#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: boot_edit
short_description: Correct the files that the next boot reads, so that what works now lasts
version_added: 1.3.0
description:
  - Needs the consent C(boot.edit), which shows each change. It takes back a line that the running component has not
    started with, enables a unit of the site or sshd, writes down a mount that is in no file, sets the hardware clock,
    or adds rules for the cluster to those that a firewall has saved. Nothing is restarted or reloaded, except systemd's
    list of units.
  - Only C(repair-reboot.yml) plans it.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the node would not come back after
    its next boot.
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
- name: Correct the files that the next boot reads, so that what works now lasts
  kuberevive.cluster.boot_edit:
    allow: [boot.edit] # read in docs/consents.md what this consent allows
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
