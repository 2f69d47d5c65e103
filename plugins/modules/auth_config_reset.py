#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: auth_config_reset
short_description: Recreate an invalid ConfigMap extension-apiserver-authentication
version_added: 0.1.0
description:
  - kube-apiserver never repairs this ConfigMap if it contains an invalid value, but recreates it after it was deleted.
  - Saves the content on the node, deletes the ConfigMap and waits until it exists again.
  - "C(rollback.yml) never undoes this repair: kube-apiserver maintains this ConfigMap; the invalid one is in the run
    directory."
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
- name: Recreate an invalid ConfigMap extension-apiserver-authentication
  kuberevive.cluster.auth_config_reset:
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
