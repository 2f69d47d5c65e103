#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: manifest_copy_remove
short_description: Move copies of the manifests of the control plane out of the manifests directory
version_added: 1.0.0
description:
  - The kubelet reads every file in that directory whose name does not start with a dot. Of two files for one pod, it
    runs the last one in alphabetical order, which is usually the backup.
  - The copies are moved to the run directory, one component and one node at a time, and moved back if the component
    does not work with its manifest. For etcd, the others must have a quorum without this member, and both files must
    name the same data and image.
  - "If the component runs from the copy, this needs the consent C(kubelet.manifest_shadowed): changes that were made
    long ago take effect."
  - "C(rollback.yml) never undoes this repair: the kubelet would run the copy again; it is in the run directory."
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
- name: Move copies of the manifests of the control plane out of the manifests directory
  kuberevive.cluster.manifest_copy_remove:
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
