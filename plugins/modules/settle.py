#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: settle
short_description: (internal) Wait until the repaired components are healthy, and verify them
version_added: 0.1.0
description:
  - Internal. Only the roles of this collection call this module, and any release may change or remove it.
  - On every node, waits until its kubelet is healthy. On control plane nodes, also until the local kube-apiserver is
    ready (at its own address, with its certificate verified), until the leases of kube-controller-manager,
    kube-scheduler and of every reachable node are renewed, and until those nodes are Ready.
  - A control plane node without an admin kubeconfig can only wait for its kubelet and its kube-apiserver.
  - If the run has repaired nothing, the nodes are inspected during the wait, which ends once nothing advances.
  - If the run has made a repair, the kubelet of a control plane node that is not stuck is restarted when one of
    the static pods of the control plane waits long for its next start. So is a scheduler that has not reached its API
    server yet, while no other one leads. Unanswered connections to the Service C(kubernetes) are
    dropped from the kernel's table, so that the pods' next packets reach it.
  - On timeout, the result lists what is still pending. The task does not fail, because the final inspection evaluates
    the end state.
options:
  seconds:
    description: How long to wait at most. With V(0), the conditions are checked once.
    type: int
    default: 240
  leaders:
    description:
      - Also wait until kube-controller-manager and kube-scheduler have a leader and the nodes are Ready.
      - V(false) waits for kube-apiserver and the nodes' own leases only, which is what restarting the leaders needs.
    type: bool
    default: true
  canary:
    description:
      - Afterwards write, read and delete a ConfigMap C(kuberevive-canary-<node>) in C(kube-system) through each control
        plane node's own kube-apiserver. With O(leaders), one node also checks that a controller processes a Deployment
        with no replicas. If that fails, M(kuberevive.cluster.judge) reports C(apiserver.canary_failed) from then on.
      - If an admission webhook, a policy or a quota rejects the ConfigMap, a Lease is written instead; if that is
        rejected as well, the write is unverified, which is not a finding.
    type: bool
    default: false
  stuck:
    description:
      - A finding, C(code@host), that does not resolve by itself and explains the wait, as M(kuberevive.cluster.judge)
        returns it.
    type: str
    default: ""
    version_added: 1.0.0
  stuck_on:
    description:
      - Such a finding for each host that has one, as M(kuberevive.cluster.judge) returns them. The other hosts are
        waited for in full.
    type: dict
    default: {}
    version_added: 2.1.0
attributes:
  check_mode:
    description: Can run in check_mode; it waits for nothing then, since nothing was changed.
    support: full
notes:
  - Needs no Python and no temporary file on the node, but C(curl) and, on control plane nodes, an admin kubeconfig next
    to the manifests.
  - Reports a change only if it has restarted something.
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Wait until the repaired components are healthy, and verify them
  kuberevive.cluster.settle:
    seconds: 240
    canary: true
  register: waited

- name: Fail with what is still not healthy
  ansible.builtin.fail:
    msg: "{{ waited.waits }}"
  when: not waited.settled
"""

RETURN = r"""
settled:
  description: Whether all conditions were met in time.
  returned: always
  type: bool
  sample: true
waits:
  description: What was still pending at the timeout; empty if the cluster settled.
  returned: always
  type: str
  sample: "these leases to be renewed: kube-system/kube-controller-manager"
took:
  description: Seconds it waited.
  returned: success
  type: int
  sample: 31
canary:
  description: V(ok), or which of write, read and delete failed and how; empty if it was not tried.
  returned: success
  type: str
  sample: ok
"""
