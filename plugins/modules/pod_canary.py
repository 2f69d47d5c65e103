#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: pod_canary
short_description: Verify that a new pod starts on a node, and reaches a Service and DNS
version_added: 1.0.0
description:
  - Creates a pod in C(kube-system) with the pause image that the node already has, waits until it
    runs, and deletes it.
  - From the network namespace of the pod, connects to a pod on another node and to the Service C(kubernetes), and
    resolves the name of that Service.
  - The task does not fail. M(kuberevive.cluster.judge) reports C(node.canary_failed) or C(node.pod_network_broken) from
    then on.
options:
  if_repaired:
    description: Skip the node unless this run has repaired something on it.
    type: bool
    default: false
  state:
    description:
      - V(tested) does all of the above.
      - V(started) leaves the pod running, so that M(kuberevive.cluster.judge) asks from it.
      - V(absent) deletes the canary pods of this run, on all nodes.
    type: str
    choices: [tested, started, absent]
    default: tested
    version_added: 1.2.0
  seconds:
    description: How long the pod may take to start.
    type: int
    default: 150
    version_added: 1.2.0
  garbage:
    description: Also test that a ConfigMap whose owner does not exist is deleted.
    type: bool
    default: false
    version_added: 1.2.0
attributes:
  check_mode:
    description: Creates no pod in check mode.
    support: full
notes:
  - Call M(kuberevive.cluster.node_info) first, for the node and the control plane.
  - The network is only tested if the node has C(bash) and C(nsenter).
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
