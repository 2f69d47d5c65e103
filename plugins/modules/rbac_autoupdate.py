#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rbac_autoupdate
short_description: Enable autoupdate for incomplete bootstrap roles and bindings
version_added: 0.1.0
description:
  - kube-apiserver does not change objects with the annotation C(rbac.authorization.kubernetes.io/autoupdate=false).
    Somebody set it on purpose, so this needs the consent C(rbac.autoupdate_off).
  - Sets the annotation to C(true) and restarts one kube-apiserver as M(kuberevive.cluster.rbac_bootstrap) does.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because a component would lack permissions
    again.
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
- name: Enable autoupdate for incomplete bootstrap roles and bindings
  kuberevive.cluster.rbac_autoupdate:
    allow: [rbac.autoupdate_off] # read in docs/consents.md what this consent allows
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
