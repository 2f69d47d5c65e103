#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: network_revert
short_description: Correct the CNI file that the container runtime uses, or move it away so that the next one is used
version_added: 1.2.0
description:
  - The right content is the one with which earlier pods got their network, or that of another node with the subnet of
    this one. The file is saved on the node, and restored unless pods work better without it.
  - Needs the consent C(config.revert); the question shows the diff. Pods that got their network from the wrong file are
    replaced with the consent C(network.replace_pods), and otherwise named.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because new pods would get no working
    network.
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
- name: Correct the CNI file that the container runtime uses, or move it away so that the next one is used
  kuberevive.cluster.network_revert:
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
