#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: ca_update
short_description: Put the current certificate of a CA into the files and kubeconfigs of a node
version_added: 1.0.0
description:
  - Replaces the CA of another cluster, and, with the consent C(pki.ca_renew_same_key), a certificate that expires soon
    although the CA was renewed. All else in a kubeconfig stays as it is. A worker is only changed if its kubelet has a
    certificate from the cluster's CA.
  - Later phases restart the components that have loaded the old certificate.
  - "C(rollback.yml) never undoes this repair: the earlier certificate was not the current one of the cluster's CA."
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
- name: Put the current certificate of a CA into the files and kubeconfigs of a node
  kuberevive.cluster.ca_update:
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
