#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_volume
short_description: Let an etcd that runs outside its volume return to the data on its disk
version_added: 1.1.0
description:
  - If etcd started before its disk was mounted, stops it and the API server. What it has written stays below the mount.
  - If its data is only inside its container, saves a verified snapshot of that, stops it and the API server, and sets
    C(--data-dir) to the path of its volume.
  - A later phase starts it if the data there is usable; otherwise it offers the best copy that it finds.
  - Refused if the running etcd has newer data than the volume, and is not a new, empty cluster. Needs the consent
    C(etcd.data_not_kept), unless etcd has begun a new cluster beside the real one.
  - "C(rollback.yml) never undoes this repair: etcd would start without its data again."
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
- name: Let an etcd that runs outside its volume return to the data on its disk
  kuberevive.cluster.etcd_volume:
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
