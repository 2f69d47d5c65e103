#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: firewall_allow
short_description: Allow what the cluster needs in firewalld, ufw, nftables or iptables
version_added: 1.3.0
description:
  - With the consent C(network.open_firewall), overrules the defaults of firewalld, ufw or nftables.service. Adds rules
    for the ports of Kubernetes and of the network plugin between the nodes, and for pods to pods, the API servers and
    DNS. With IPVS, also for pods to all Services, and for the NodePorts. Pods get no other port of a node. The question
    shows each command. A rule of the site that refuses such packets stays in force, and is named.
  - With C(network.open_ports), only opens the ports between the nodes, for IPv4, but in any firewall and before all its
    rules. The question lists each rule that these packets would skip, or says that the rules could not be read. A port
    stays closed to a node if a rule that has not caused the finding singles it out, if a comment marks the rule as
    deliberate, or if fail2ban or its like manages the rule. If no firewall closes ports on the node, nothing is asked.
  - The rules hold now, and after a reload or a reboot unless the result says otherwise. Nothing is removed, flushed or
    turned off. Unless a failed connection is made then, the new rules are removed again.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the firewall would refuse the
    cluster's packets again.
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
- name: Allow what the cluster needs in firewalld, ufw, nftables or iptables
  kuberevive.cluster.firewall_allow:
    allow: [network.open_firewall] # read in docs/consents.md what this consent allows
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
