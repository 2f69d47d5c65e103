#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: ca_renew
short_description: Renew the certificate of a CA that has expired or soon will, with the same key and subject
version_added: 1.0.0
description:
  - "Everything that the CA has signed stays valid, and the old and the new certificate can be used side by side until
    the old one expires. The ConfigMap C(cluster-info) gets the new one. M(kuberevive.cluster.ca_update) then gives it
    to all nodes. After the expiry it needs no API server: M(kuberevive.cluster.addon_follow) changes the ConfigMap, and
    replaces the system pods."
  - Needs the consent C(pki.ca_renew_same_key). Refused for a CA that another CA has issued, or whose key is on no node.
  - Kubeconfigs outside the nodes need the new certificate, and pods that use the API must be restarted, before the old
    one expires.
  - "C(rollback.yml) never undoes this repair: the new certificate is valid wherever the old one was."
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
- name: Renew the certificate of a CA that has expired or soon will, with the same key and subject
  kuberevive.cluster.ca_renew:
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
