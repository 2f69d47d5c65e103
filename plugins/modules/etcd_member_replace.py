#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_member_replace
short_description: Replace an etcd member that has lost its data, after verifying the quorum
version_added: 0.1.0
description:
  - Waits until the other members have a quorum, checks that there is enough disk space for the new data, and saves a
    verified snapshot on a healthy member. Then removes the lost member, adds it again as a learner, starts it with an
    empty data directory and promotes it to a voting member.
  - The old C(member) directory is moved away. In the manifest, or in the file that configures the unit, only
    C(--initial-cluster) and C(--initial-cluster-state) are changed.
  - At the end, all members must have the same data, and a value must be written and read through the new member. Only
    then can its API server start again.
  - The next run continues after an interrupted one. Refused if the play works on several hosts at once (C(serial)).
  - "C(rollback.yml) never undoes this repair: the cluster does not accept the replaced member any more; its data is
    still in the run directory."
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
- name: Replace an etcd member that has lost its data, after verifying the quorum
  kuberevive.cluster.etcd_member_replace:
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
