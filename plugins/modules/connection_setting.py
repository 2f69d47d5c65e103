#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: connection_setting
short_description: Correct the setting at which a connection fails
version_added: 1.2.0
description:
  - That is C(NO_PROXY), a line of C(/etc/hosts), the backends of haproxy or nginx, or the kubelet's C(clusterDNS) or
    C(clusterDomain). Needs the consent C(config.connection), which shows the lines that change.
  - The file is saved on the node, and the program that reads it is restarted. Unless the connection then works within a
    minute, the file is restored.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the connection would fail again.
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
- name: Correct the setting at which a connection fails
  kuberevive.cluster.connection_setting:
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
