#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: runtime_database
short_description: Start containerd or Docker without a corrupted database
version_added: 1.0.0
description:
  - If containerd opens its database, but its CRI plugin cannot load a record, the database is saved and only that
    record is removed. Of two sandboxes or containers with one name, the running one stays, or else the newer one.
    Images stay, and running containers go on. Refused if a record that has to go still runs. If containerd exits
    although no record is left to remove, the rest of this repair needs the consent C(runtime.database_corrupted).
  - "If containerd cannot read a database, all its data is moved to a subdirectory. Of Docker, only the file that it
    cannot read: its database of networks or of volumes, its list of images, or its build cache. Then the lost images of
    kube-system and of the node's pods are copied from other nodes that have them, and a pause container must run."
  - If only the unpacked layers of containerd are lost, it exports the images of its containers first, and imports them
    again.
  - With containerd alone, the kubelet creates all pods of the node again, and their addresses are freed. What
    containers had written outside of volumes is lost.
  - No database is moved while containers of the node are running, because the runtime would no longer know them. If no
    other node of the same role has the images, or if there are containers that are not those of Kubernetes, this needs
    the consent C(runtime.database_corrupted).
  - "C(rollback.yml) never undoes this repair: the earlier databases lack the containers of today."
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
- name: Start containerd or Docker without a corrupted database
  kuberevive.cluster.runtime_database:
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
