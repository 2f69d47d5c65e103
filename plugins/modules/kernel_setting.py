#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kernel_setting
short_description: Raise a limit of the kernel, or set a value that the kubelet demands
version_added: 1.3.0
description:
  - Needs the consent C(host.kernel_setting); the question shows each value. Sets it now, and in a file of
    C(/etc/sysctl.d) that the boot reads after all others that set it. Those files are listed and not changed. Refused
    in a container.
  - kube-proxy sets the size of the conntrack table at each start, so C(conntrack.min) in its ConfigMap must be raised,
    too.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the node would fail at the earlier
    values again.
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
- name: Raise a limit of the kernel, or set a value that the kubelet demands
  kuberevive.cluster.kernel_setting:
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
