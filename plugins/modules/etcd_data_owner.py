#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_data_owner
short_description: Give the data of an etcd member to the user that etcd runs as
version_added: 1.0.0
description:
  - That is the user that the manifest (C(runAsUser)) or the systemd unit (C(User=)) names. Directories get the mode
    0700. The earlier owners and modes are written to C(etcd-owners) in the run directory. The content is not changed.
  - Restarts the kubelet, because it would wait up to five minutes before it started etcd again.
  - "C(rollback.yml) never undoes this repair: etcd would not start; the earlier owners are in etcd-owners in the run
    directory."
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
- name: Give the data of an etcd member to the user that etcd runs as
  kuberevive.cluster.etcd_data_owner:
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
