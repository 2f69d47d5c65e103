#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: keys_new
short_description: Move the cluster to new CAs and service account keys
version_added: 1.1.0
description:
  - For keys that were made anew on all control plane nodes, or that are lost everywhere. A lost one is generated in the
    memory of the control machine, and given to all control plane nodes. What is left of the earlier files is saved on
    the node.
  - Later phases give all nodes of the inventory the CA, issue certificates for the components and the kubelets, and
    renew the tokens of pods. M(kuberevive.cluster.addon_follow) ends the move. Until then, a mark on the node lets each
    run continue it.
  - Needs the consent C(pki.new_keys). Refused with C(--limit), and if the keys of a control plane node could not be
    read. Kubeconfigs and tokens outside the nodes stop working.
  - "C(rollback.yml) never undoes this repair: the nodes and pods have certificates and tokens from the new keys."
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
- name: Move the cluster to new CAs and service account keys
  kuberevive.cluster.keys_new:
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
