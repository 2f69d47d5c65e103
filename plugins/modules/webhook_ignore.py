#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: webhook_ignore
short_description: Ignore admission webhooks that do not answer
version_added: 1.0.0
description:
  - Sets C(failurePolicy) to C(Ignore) for webhooks whose service has no ready pod. Nothing is deleted. The
    configuration gets an annotation with their names, by which M(kuberevive.cluster.webhook_restore) finds them again.
  - "A webhook whose failing calls have stopped a dry run is set aside, whatever its policy: its C(objectSelector) then
    also requires the label C(kuberevive.io/set-aside), which no object has. So no request waits for its timeout."
  - After many rejected pods, a controller waits up to 17 minutes before its next try. To end that wait, an annotation
    is added to each ReplicaSet, DaemonSet and StatefulSet that lacks pods, and removed again. No pod is replaced.
  - Needs the consent C(apiserver.webhook_ignore), because objects are accepted meanwhile that the webhook would reject.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because a webhook that does not answer would
    reject requests again.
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
- name: Ignore admission webhooks that do not answer
  kuberevive.cluster.webhook_ignore:
    allow: [apiserver.webhook_ignore] # read in docs/consents.md what this consent allows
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
