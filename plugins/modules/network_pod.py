#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: network_pod
short_description: Replace the pod of the network plugin on a node, so that it installs its configuration and programs
  again
version_added: 1.0.0
description:
  - Evicts the pods of DaemonSets that run in the network of the node and mount its C(/etc/cni/net.d), one at a time,
    and waits for each new pod to be ready. If that fails on one node, the others are not changed. The earlier
    configuration is saved on the node. Disruption budgets are kept. A pod with an C(emptyDir), as that of Cilium, is
    only named.
  - Needs the consent C(network.delete_pod).
  - "C(rollback.yml) never undoes this repair: a deleted pod cannot come back; its DaemonSet has replaced it."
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
- name: Replace the pod of the network plugin on a node, so that it installs its configuration and programs again
  kuberevive.cluster.network_pod:
    allow: [network.delete_pod] # read in docs/consents.md what this consent allows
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
