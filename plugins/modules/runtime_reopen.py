#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: runtime_reopen
short_description: Restart a container runtime whose store was mounted after its start
version_added: 2.1.0
description:
  - Stops the kubelet and all containers of its pods, because the database on the mount does not know them. Then
    restarts containerd, Docker or CRI-O, starts the kubelet, and waits until the pods no longer fail. The hidden files
    stay.
  - Refused if the mount has no store or was removed, if the kubelet's directory is hidden, too, or if the runtime runs
    etcd, kube-apiserver, or containers that are not those of Kubernetes.
  - Running pods are not stopped if the kubelet is down, if a worker is not Ready, if a pod has a grace period of over
    30 seconds, or if the node has a CSI or network volume.
  - Needs the consent C(repair.apply=runtime_reopen).
  - "C(rollback.yml) never undoes this repair: the containers of today are in the mounted store."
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
- name: Restart a container runtime whose store was mounted after its start
  kuberevive.cluster.runtime_reopen:
    allow: [repair.apply=runtime_reopen] # read in docs/consents.md what this consent allows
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
