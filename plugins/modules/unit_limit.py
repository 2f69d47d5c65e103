#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: unit_limit
short_description: Raise the limit of memory, tasks or open files at which the unit of a component fails
version_added: 1.3.0
description:
  - Needs the consent C(host.unit_limit); the question shows the new limit. Writes it to a drop-in of its own, which
    takes effect without a restart. The site's files are not changed, and the unit keeps a limit.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the component would fail at the
    earlier limit again.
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
- name: Raise the limit of memory, tasks or open files at which the unit of a component fails
  kuberevive.cluster.unit_limit:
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
