#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: trial_close
short_description: Test the trial change of an interrupted run, and take it back unless it has helped
version_added: 2.0.0
description:
  - "The change stays if what failed before it works now. Otherwise it is undone from the journal of its run, as
    C(rollback.yml) would: not if somebody has changed the same file or object since, and not what a reboot has
    removed."
  - If the node has rebooted or an hour has passed, the failure may have another cause. To take the change back then
    needs the consent C(host.trial_take_back).
  - "C(rollback.yml) never undoes this repair: run the repair again, which makes its change and tests it."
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
- name: Test the trial change of an interrupted run, and take it back unless it has helped
  kuberevive.cluster.trial_close:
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
