#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_defragment
short_description: Compact and defragment etcd after its NOSPACE alarm
version_added: 1.0.0
description:
  - Compacts the history up to the current revision, as kube-apiserver does every few minutes. Then defragments one
    member at a time, the leader last, and disarms the alarm. A member answers no liveness probe meanwhile, so after 20
    seconds the kubelet of its node is suspended until it has finished. Members are not defragmented if only a higher
    quota helps.
  - At the end, a value is written and deleted. If etcd still rejects writes, its current data fills the quota. With the
    consent C(etcd.quota_raise), C(--quota-backend-bytes) is doubled in the manifests, up to 8 GiB, one member at a
    time, and only while all members answer. Without it, the task fails and names the resource that takes the most.
  - "C(rollback.yml) never undoes this repair: the history that it compacted is gone."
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
- name: Compact and defragment etcd after its NOSPACE alarm
  kuberevive.cluster.etcd_defragment:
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
