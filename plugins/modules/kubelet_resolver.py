#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubelet_resolver
short_description: Let the kubelet give the name servers of /etc/resolv.conf to pods
version_added: 1.0.0
description:
  - Changes C(resolvConf) in the kubelet's configuration file if the file that it names does not exist, and restarts the
    kubelet.
  - If systemd-resolved is only stopped, it is started instead (M(kuberevive.cluster.service_start)).
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because no pod would start.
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
- name: Let the kubelet give the name servers of /etc/resolv.conf to pods
  kuberevive.cluster.kubelet_resolver:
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
