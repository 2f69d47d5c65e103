#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: controller_restart
short_description: Restart kube-controller-manager and kube-scheduler after their kubeconfigs were renewed
version_added: 0.1.0
description:
  - Both read their kubeconfig only at startup. After a renewal, they keep running with the expired certificate, and the
    API server rejects them (401) until they are restarted.
  - Stops the containers with crictl, docker or ctr (TERM, then KILL after 30 seconds); the kubelet starts new ones.
    Units are restarted by systemd. kube-controller-manager is restarted last, and only if there is another leader or at
    least 80 % of the reachable nodes send heartbeats, because a new leader evicts the pods of the others.
  - Waits until the new ones are running and the API server accepts them.
  - This repair only starts or stops something, so there is nothing to undo.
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
- name: Restart kube-controller-manager and kube-scheduler after their kubeconfigs were renewed
  kuberevive.cluster.controller_restart:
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
