#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: packet_path
short_description: Change the interface, route, sysctl or rule that loses the cluster's packets
version_added: 1.2.0
description:
  - "Changes each broken hop of the failed connections, in the running kernel only, and takes all back unless a
    connection works then. A rule that only stops what the cluster needs is deleted. A wider one gets an exception,
    which skips that rule and no other: the rule is moved into a chain of its own. Pods only get the port of a node that
    they need."
  - Nothing is changed that a network policy, firewalld, ufw or another component manages, or that a comment marks as
    deliberate, and neither is the route of the SSH session. If the rules of kube-proxy or the routes of the network
    plugin are wrong, its pod is replaced.
  - Needs the consent C(network.open_path).
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the node would lose the cluster's
    packets again.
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
- name: Change the interface, route, sysctl or rule that loses the cluster's packets
  kuberevive.cluster.packet_path:
    allow: [network.open_path] # read in docs/consents.md what this consent allows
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
