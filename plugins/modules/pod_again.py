#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pod_again
short_description: Make the pods without a controller again that their node has turned away, shut down or evicted
version_added: 2.0.0
description:
  - Saves each pod on the control plane node, readable by root alone, and deletes it only after the API server has
    accepted its successor in a dry run. The new pod has the same name and settings. The scheduler places it anew,
    unless its author has named the node, or it has a C(hostPath) volume. The objects that the old pod owns are kept;
    its logs are not.
  - "Left alone are pods with C(restartPolicy: Never), with a finalizer, or with a claim that would be deleted with the
    pod."
  - Needs the consent C(workload.pod_failed).
  - "C(rollback.yml) never undoes this repair: a failed pod cannot come back; its object is among the saved files."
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
- name: Make the pods without a controller again that their node has turned away, shut down or evicted
  kuberevive.cluster.pod_again:
    allow: [workload.pod_failed] # read in docs/consents.md what this consent allows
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
