#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: component_restart
short_description: Restart kube-apiserver so that it uses the certificates and keys on disk, and fills its cache anew
version_added: 0.1.0
description:
  - Stops the container with crictl, docker or ctr (TERM, then KILL after 30 seconds); the kubelet starts a new one. A
    systemd unit is restarted by systemd with the same time limits.
  - Waits until the new kube-apiserver is ready at its own address and its certificate is valid.
  - Refused if the unit is masked. For a static pod, refused if the kubelet is not running (it would not be started
    again) or if the node has no client of the container runtime.
  - This repair only starts or stops something, so there is nothing to undo.
options:
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    version_added: 1.0.0
    elements: str
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Restart kube-apiserver so that it uses the certificates and keys on disk, and fills its cache anew
  kuberevive.cluster.component_restart:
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
