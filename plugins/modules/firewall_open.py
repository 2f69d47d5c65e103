#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: firewall_open
short_description: Open the ports of Kubernetes on a node for the nodes of the cluster
version_added: 1.0.0
description:
  - "Adds rules that accept connections from the control plane to etcd, from the nodes to kube-apiserver and the
    kubelet, and from their load balancer to kube-apiserver. It uses firewalld, ufw, iptables or nftables, whichever is
    in charge, now and after a reboot. The ports of the network plugin are opened, too: those of its tunnel, of BGP and
    of Typha."
  - The question lists each rule that these packets would skip. A port stays closed to a node if a rule that has not
    caused the finding singles it out, if a comment marks the rule as deliberate, or if fail2ban or its like manages the
    rule.
  - With nftables, the rules come first in each chain that refuses connections. They are added again after a reboot if
    nftables.service loads the file that creates the chain; otherwise the result says so.
  - Nothing is removed, flushed or turned off. If none of them closes ports on this node, no consent is asked for.
    Unless one of the failed connections is made within a minute, the new rules are removed again.
  - "C(rollback.yml) never undoes this repair: close the ports with the tool of the firewall: the journal lists them."
options:
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
    type: list
    elements: str
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Open the ports of Kubernetes on a node for the nodes of the cluster
  kuberevive.cluster.firewall_open:
    allow: [network.open_ports] # read in docs/consents.md what this consent allows
  register: repair

- name: Show what was changed, and where the earlier files are
  ansible.builtin.debug:
    msg:
      changes: "{{ repair.lines }}"
      saved_in: "{{ repair.backup | default('') }}"
  when: repair is changed

- name: Only check whether the node needs this repair
  kuberevive.cluster.firewall_open:
    allow: [network.open_ports] # read in docs/consents.md what this consent allows
  check_mode: true
  register: preview

- name: Fail with the findings if it does
  ansible.builtin.fail:
    msg: "{{ preview.findings | map(attribute='summary') | join('; ') }}"
  when: preview.findings | length > 0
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
