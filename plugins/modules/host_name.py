#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: host_name
short_description: Restore the host name under which a node joined the cluster
version_added: 1.0.0
description:
  - Uses the name in the kubelet's client certificate, now and after a reboot. Refused if another host may have this
    name. Needs the consent C(repair.apply=host_name). It writes C(/etc/hostname), and tells cloud-init to keep the
    name.
  - Stops the kubelet first, and starts it again if it was running; otherwise, use M(kuberevive.cluster.kubelet_start).
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the kubelet's certificate is for the
    present name.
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
- name: Restore the host name under which a node joined the cluster
  kuberevive.cluster.host_name:
    allow: [repair.apply=host_name] # read in docs/consents.md what this consent allows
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
