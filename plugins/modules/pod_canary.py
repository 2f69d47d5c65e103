#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the controller and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pod_canary
short_description: Verify that a new pod starts on a node, and reaches a Service and DNS
version_added: 1.0.0
description:
  - Creates a pod in C(kube-system) with the pause image that the node already has, waits up to 150 seconds until it
    runs, and deletes it.
  - From the network namespace of the pod, connects to the Service C(kubernetes) and, if there is one for DNS, resolves
    its name.
  - The task does not fail. M(kuberevive.cluster.judge) reports C(node.canary_failed) or C(node.pod_network_broken) from
    then on.
options:
  if_repaired:
    description: Skip the node unless this run has repaired something on it.
    type: bool
    default: false
attributes:
  check_mode:
    description: Creates no pod in check mode.
    support: full
notes:
  - Call M(kuberevive.cluster.node_info) first, for the node and the control plane.
  - The network is only tested if the node has C(bash) and C(nsenter), and the cluster kube-proxy or CoreDNS.
  - The pod bypasses the scheduler if that could evict a pod of lower priority for it.
  - Never reports a change.
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Run a canary pod on every node
  kuberevive.cluster.pod_canary:
  register: canary

- name: Fail unless the pod ran and its network works
  ansible.builtin.fail:
    msg: "{{ problem }}"
  when: canary is not skipped and problem | length > 0
  vars:
    problem: "{{ canary.untried or canary.not_started or canary.unreached }}"
"""

RETURN = r"""
untried:
  description: Why there is no result; empty if there is one.
  returned: unless skipped
  type: str
  sample: the node is not Ready
not_started:
  description: What the pod lacked to start, with its latest warning; empty if it ran.
  returned: unless skipped
  type: str
  sample: it was not scheduled
unreached:
  description: What the running pod could not do; empty if its network works.
  returned: unless skipped
  type: str
  sample: connect to the Service kubernetes at 10.96.0.1
forward_policy:
  description: With RV(unreached), the policy of the chain FORWARD of iptables on the node.
  returned: unless skipped
  type: str
  sample: DROP
has_policies:
  description: Whether a network policy may forbid what the pod tried.
  returned: unless skipped
  type: bool
resolved:
  description: Whether the pod reached a Service and resolved a name.
  returned: unless skipped
  type: bool
"""
