#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_alarm_disarm
short_description: Disarm the CORRUPT alarm of etcd
version_added: 1.0.0
description:
  - Only if a majority of more than one has the same data, by its hash, and all other members are stopped until they are
    replaced.
  - If the data of a member differs from that of a majority, or belongs to another cluster, it is stopped first, with
    the consent C(etcd.data_corrupt). Afterwards, M(kuberevive.cluster.etcd_member_replace) replaces it. Its data is
    kept.
  - "C(rollback.yml) never undoes this repair: the alarm would stop the cluster again."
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
- name: Disarm the CORRUPT alarm of etcd
  kuberevive.cluster.etcd_alarm_disarm:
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
