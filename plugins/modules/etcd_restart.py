#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_restart
short_description: Restart an etcd member whose CA or mounted certificates were replaced
version_added: 1.0.0
description:
  - etcd reads its CA only at its start. A member that serves is only stopped if the others have a quorum without it,
    which linearizable reads confirm immediately before. Waits until it serves again.
  - One or two members cannot spare any, so they are only restarted with the consent C(pki.ca_renew_same_key) or
    C(pki.new_keys).
  - This repair only starts or stops something, so there is nothing to undo.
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
- name: Restart an etcd member whose CA or mounted certificates were replaced
  kuberevive.cluster.etcd_restart:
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
