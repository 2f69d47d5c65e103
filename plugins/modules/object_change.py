#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: object_change
short_description: Change the field or line of an API object that a finding names, or create or delete that object
version_added: 1.2.0
description:
  - The API server rejects the request if somebody has changed the field since it was read. Pods that read the object at
    their start are replaced within their disruption budget. The change is taken back unless the function of the cluster
    that failed works with it.
  - Needs the consent C(object.change=OBJECT) for each object; the question shows the diff.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the cluster did not work with the
    earlier object.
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
- name: Change the field or line of an API object that a finding names, or create or delete that object
  kuberevive.cluster.object_change:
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
