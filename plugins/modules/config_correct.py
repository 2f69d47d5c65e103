#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: config_correct
short_description: Give a setting at which an error points the value that the node shows to be right
version_added: 2.1.0
description:
  - That is the kubelet's resolver file, runtime endpoint or C(--node-ip); containerd's sandbox image, CNI directories
    or snapshotter; or the path of a program. Or it is the earlier value in a recently changed C(/etc/hosts),
    C(/etc/resolv.conf) or C(hosts.toml). Needs the consent C(config.correct), which shows the lines that change.
  - The files are saved on the node, and the kubelet or the runtime is restarted. Failing pods of an add-on get a new
    sandbox. Unless the failure then ends within two minutes, the files are restored.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the node would fail at the earlier
    value again.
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
- name: Give a setting at which an error points the value that the node shows to be right
  kuberevive.cluster.config_correct:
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
