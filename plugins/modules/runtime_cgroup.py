#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: runtime_cgroup
short_description: Give containerd and the kubelet the same cgroup driver
version_added: 1.3.0
description:
  - That is the driver of the other nodes with the same version of cgroups; without such nodes, systemd on cgroup v2.
    Sets C(SystemdCgroup), also in imported files, or C(cgroupDriver) and C(--cgroup-driver). Then ends the sandbox of
    each pod that has the other driver, so that the kubelet stops the pod's containers gracefully and starts them again.
    The pods keep their volumes.
  - Needs the consent C(runtime.cgroup_driver). Nodes are repaired one at a time. A member of etcd is only stopped if
    the others have a quorum without it, which linearizable reads confirm immediately before. With one or two members,
    the API is down meanwhile.
  - "C(rollback.yml) never undoes this repair: the pods of the node would be killed again and again, or would not
    start."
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
- name: Give containerd and the kubelet the same cgroup driver
  kuberevive.cluster.runtime_cgroup:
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
