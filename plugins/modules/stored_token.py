#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: stored_token
short_description: Give a new token to the Secrets whose service account key is lost
version_added: 2.0.0
description:
  - Only if a TokenReview rejects the token, and Kubernetes has not made it invalid on purpose. The Secret is saved on
    the control plane node, keeps its name, and gets its new token from kube-controller-manager. The pods that fail with
    it are then replaced one by one, because a variable keeps its value; pods with local data or without a controller
    are only named.
  - Needs the consent C(pki.stored_token_rejected).
  - "C(rollback.yml) never undoes this repair: the API server rejects the earlier token; its Secret is among the saved
    files."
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
- name: Give a new token to the Secrets whose service account key is lost
  kuberevive.cluster.stored_token:
    allow: [pki.stored_token_rejected] # read in docs/consents.md what this consent allows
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
