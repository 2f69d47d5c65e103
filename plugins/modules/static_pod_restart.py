#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: static_pod_restart
short_description: Restart additional static pods, such as kube-vip, that mount a renewed certificate
version_added: 1.2.0
description:
  - Stops their containers (TERM, then KILL after 30 seconds), one node at a time, and waits until the kubelet has
    started new ones that keep running for ten seconds. The manifests are not changed.
  - kube-vip is restarted without consent if no machine holds the address of the API server and its node has no other
    virtual IP, because that interrupts nothing. Any other restart needs the consent C(pki.loaded_before_renewal).
  - Refused if a mounted certificate is not valid, if the kubelet is not running, or if the pod's C(restartPolicy) is
    not C(Always).
  - This repair only starts or stops something, so there is nothing to undo.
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
- name: Restart additional static pods, such as kube-vip, that mount a renewed certificate
  kuberevive.cluster.static_pod_restart:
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
