#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
from __future__ import annotations

DOCUMENTATION = r"""
module: judge
short_description: (internal) Evaluate the inspection results and plan the repairs
version_added: 0.1.0
description:
  - Internal. Only the roles of this collection call this module, and any release may change or remove it.
  - Reads what M(kuberevive.cluster.node_info) left in the run's store, and changes no node.
  - It reads what these facts call for, such as the answers of pods, the encrypted records in etcd, the backup that
    C(kuberevive_backup_key) opens, and the configuration files of nodes with a problem.
  - Before it prints a request for consent, it asks that node whether the repair could run. That only reads.
  - In check mode, it evaluates the state predicted after the steps recorded so far.
options:
  phases:
    description:
      - Return only the steps of these phases of a run; all by default.
      - V(functions) stands for the steps that repair a failed health test.
      - V(put_off) stands for the repairs of kubelets that have waited for an API server. O(wait) then waits for one.
      - With V(causes), only those steps of the phases are returned that repair the cause of a failed step.
    type: list
    elements: str
  show:
    description:
      - What to print. V(plan) is the problems and the planned repairs, V(diagnosis) the same with the command that
        repairs them, V(end) what was done and what is left.
    type: str
    choices: [nothing, plan, diagnosis, end]
    default: nothing
  ask_pods:
    description: Whether to test the pod network, DNS and logs, with requests that only read.
    type: bool
    default: true
    version_added: 1.2.0
  wait:
    description: Seconds for which to test again while a failed health test may come back. Ignored with C(delegate_to).
    type: int
    default: 0
    version_added: 1.2.0
  await_boot:
    description:
      - Whether to wait first for the machines that are still booting, after a shutdown or as long as
        C(kuberevive_boot_seconds) says.
    type: bool
    default: false
    version_added: 2.0.0
  is_renewal:
    description: Whether the run only renews certificates. An application that was down before it is then no reason
      for exit code 2.
    type: bool
    default: false
    version_added: 2.1.0
  report_dir:
    description: Directory on the control machine to write C(report.json) into; none by default.
    type: path
  saves_evidence:
    description: Whether the playbook saves an archive in O(report_dir) if RV(evidence) asks for it. The report then
      names that archive.
    type: bool
    default: false
    version_added: 2.0.0
attributes:
  check_mode:
    description: Evaluates the predicted state in check mode.
    support: full
author: The Kuberevive engineers (@kuberevive)
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Evaluate the results
  kuberevive.cluster.judge:
    show: plan
  run_once: true
  register: diagnosis

- name: Stop before maintenance unless the cluster is healthy
  ansible.builtin.fail:
    msg: "{{ diagnosis.ending }}"
  when: diagnosis.state != 'healthy'
"""

RETURN = r"""
steps:
  description: Steps to run, by host, in order.
  type: dict
  returned: always
  sample: {m1: [{kind: certs_renew, title: renew 9 certificates}]}
kinds:
  description: The kinds of these steps, in execution order.
  type: list
  elements: str
  returned: always
  sample: [certs_renew, kubeconfig_refresh]
rounds:
  description: The same kinds, in groups that can run at the same time. A host has at most one step in each group.
  type: list
  elements: list
  returned: always
  sample: [[disk_space, swap_off], [service_start]]
order:
  description: Hosts that the play of each phase runs on.
  type: dict
  returned: always
  sample: {pki: [m1, m2, m3]}
canary_on:
  description: The nodes that are worth a canary pod. These were repaired, have a finding, or are in a small sample.
  type: list
  elements: str
  returned: always
  sample: [m1, w1]
has_api:
  description: Whether an API server serves requests.
  type: bool
  returned: always
has_canaries:
  description: Whether canary pods of this run have yet to be deleted.
  type: bool
  returned: always
findings:
  description: Code, host and severity of each finding, root cause first.
  type: list
  elements: dict
  returned: always
  sample: [{code: pki.cert_expired, host: m1, severity: critical}]
state:
  description: The resulting state of the cluster, as defined in docs/report.md.
  type: str
  returned: always
  sample: not_proven
ending:
  description: Why the run exits with rc 2, in one sentence; empty if it exits with 0.
  type: str
  returned: always
  sample: "not proven healthy: 2 vital checks without a result (no curl on m1, m2). The report above gives the reasons."
critical:
  description: Number of critical findings.
  type: int
  returned: always
  sample: 1
warning:
  description: Number of warnings.
  type: int
  returned: always
settling:
  description: Number of findings that are expected to resolve by themselves.
  type: int
  returned: always
refused:
  description: The repairs that are refused, each with its reason.
  type: list
  elements: dict
  returned: always
done:
  description: Number of steps that this run has recorded so far.
  type: int
  returned: always
report:
  description: The path of C(report.json); empty if none was written.
  type: str
  returned: always
not_written:
  description: Why the report could not be written; empty if it was, or if none was wanted.
  type: str
  returned: always
not_reached:
  description: The hosts that could not be inspected.
  type: list
  elements: str
  returned: always
keep_logs_of:
  description: The hosts whose logs are saved before a repair.
  type: list
  elements: str
  returned: always
evidence:
  description: With O(saves_evidence), the archive to save because no cause was found; otherwise empty.
  type: str
  returned: always
  version_added: 2.0.0
awaits_restore:
  description: Whether the cluster stays down until etcd is restored.
  type: bool
  returned: always
unknown:
  description: The checks without a result, each with C(code), C(host), C(why) and C(vital).
  type: list
  elements: dict
  returned: always
stuck_on:
  description: Each host or object with a problem that waiting does not cure, and the cause as C(code@host).
  type: dict
  returned: always
  version_added: 2.1.0
cannot_settle:
  description: Whether something is wrong that waiting does not cure, and no other node is worth waiting for.
  type: bool
  returned: always
may_change:
  description: Whether waiting may help, because the run has changed something or the cluster is still starting.
  type: bool
  returned: always
  version_added: 1.1.0
is_idle:
  description: Whether no step is made or planned, and nothing is on its way, so that the facts stay valid.
  type: bool
  returned: always
  version_added: 2.1.0
has_put_off:
  description: Whether the repair of a kubelet waits for an API server, which shows whether it would keep its pods.
  type: bool
  returned: always
  version_added: 2.1.0
awaits_api:
  description: Whether the repairs so far may still bring API servers or kubelets back.
  type: bool
  returned: always
  version_added: 1.1.0
"""
