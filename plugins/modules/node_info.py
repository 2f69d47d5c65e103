#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: node_info
short_description: Inspect a Kubernetes node over SSH without changing it
version_added: 0.1.0
description:
  - Pipes one POSIX sh probe over the connection and parses its answer on the control machine.
  - Needs no Python, no temporary file and no free disk space on the node.
  - An unreachable host is reported in the result; the task does not fail.
  - A worker in the variable C(kuberevive_expected_down) is not inspected.
  - The facts stay in the run's private store for M(kuberevive.cluster.judge); the result is small.
options:
  sections:
    description: The layers to inspect; all of them by default.
    type: list
    elements: str
    choices: [host, runtime, pki, kubelet, etcd, apiserver, rbac, controllers]
  host:
    description: Inventory name the facts belong to; set it when the task is delegated.
    type: str
  control_plane:
    description:
      - Also inspect the control plane nodes on which the task does not run, because of C(--limit), C(serial) or the
        hosts of the play.
      - M(kuberevive.cluster.judge) needs all of them to count the quorum of etcd.
    type: bool
    default: false
    version_added: 1.0.0
  all_hosts:
    description:
      - Inspect all hosts on which the task runs, with one call. Set C(run_once), too.
      - With O(max_age), a host whose facts can be reused then costs almost no time.
    type: bool
    default: false
    version_added: 2.1.0
  next_boot:
    description:
      - Also read what the next boot will use, such as units, fstab and the saved rules of a firewall.
      - For the rest of the run, M(kuberevive.cluster.judge) then judges each node as it will be after that boot.
    type: bool
    default: false
    version_added: 1.3.0
  max_age:
    description:
      - Seconds for which this run's last inspection of the node is reused. The layers that a step may have changed are
        read again.
      - An unreachable node is tried again, except in check mode, or if the consent C(host.gone=HOST) names it. Between
        the plan and the verdict of a run that has nothing to repair or to wait for, it is only tried after that time.
      - V(0) always inspects the node.
    type: float
    default: 0
attributes:
  check_mode:
    description: Runs the same in check mode, because it changes nothing.
    support: full
author: The Kuberevive engineers (@kuberevive)
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:
  register: node

- name: Leave out the nodes that do not answer
  ansible.builtin.fail:
    msg: "{{ node.why }}"
  when: not node.reachable
"""

RETURN = r"""
inspected:
  description: The hosts whose facts could not be reused.
  type: list
  elements: str
  returned: with O(all_hosts)
  sample: [m1]
  version_added: 2.1.0
reachable:
  description: Whether the node answered.
  type: bool
  returned: without O(all_hosts)
  sample: true
why:
  description: Why it did not answer, in one sentence.
  type: str
  returned: without O(all_hosts)
  sample: ""
sections:
  description: The result of each section, V(ok), V(timeout) or a reason.
  type: dict
  returned: without O(all_hosts)
  sample: {host: ok, etcd: timeout}
"""
