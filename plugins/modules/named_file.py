#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: named_file
short_description: Copy a missing or damaged configuration file from the other control plane nodes
version_added: 1.0.0
description:
  - For example the audit policy, or the ca.crt of a worker. Refused unless all other control plane nodes have the same
    file. A file that may contain a password, a token or a key needs the consent C(kubelet.copy_secret_file), and is
    encrypted on the way.
  - Restarts the kubelet if the component does not run, because the kubelet would wait for minutes before it tried
    again.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because a component of the control plane
    would not start again.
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
- name: Copy a missing or damaged configuration file from the other control plane nodes
  kuberevive.cluster.named_file:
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
