#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: swap_off
short_description: Disable swap
version_added: 0.1.0
description:
  - Disables the swap areas of this node until the next boot. With the consent C(repair.apply=swap_off), it also
    comments out their lines in C(/etc/fstab) and masks the C(.swap) units that would enable them again.
  - Refused if the available memory is not enough for the swapped pages.
  - Only planned if the kubelet does not start with swap (C(failSwapOn), its default), never if it is healthy with it.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the kubelet would not start again.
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
- name: Disable swap
  kuberevive.cluster.swap_off:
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
