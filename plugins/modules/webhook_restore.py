#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: webhook_restore
short_description: Stop ignoring admission webhooks that answer again
version_added: 1.0.0
description:
  - Sets C(failurePolicy) to C(Fail) again for webhooks that M(kuberevive.cluster.webhook_ignore) had changed, and takes
    the label off the C(objectSelector) of those that it had set aside.
  - Each working API server must first get an answer from the webhook. For that, the dry run of a test object passes a
    copy of the webhook that matches nothing else. The copy is deleted again. If dry runs fail at the webhook once it is
    in force, the change is taken back.
  - "C(rollback.yml) never undoes this repair: to ignore a webhook needs the consent apiserver.webhook_ignore."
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
- name: Stop ignoring admission webhooks that answer again
  kuberevive.cluster.webhook_restore:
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
