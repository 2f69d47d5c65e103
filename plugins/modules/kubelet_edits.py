#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubelet_edits
short_description: Put the settings back that C(kubeadm upgrade) has dropped from the kubelet's files
version_added: 2.1.0
description:
  - They are taken from kubeadm's copies of C(config.yaml) and C(kubeadm-flags.env), and are added to the new files.
    Needs the consent C(upgrade.put_back), which shows the lines that change.
  - A feature gate or a flag is left out if the kubelet rejects it. The kubelet is restarted, one node at a time. If it
    does not stay up, the file is restored.
  - The result says how to make the settings outlast the next upgrade.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the kubelet would lose the settings
    again.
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
- name: Put the settings back that C(kubeadm upgrade) has dropped from the kubelet's files
  kuberevive.cluster.kubelet_edits:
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
