#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: manifest_edits
short_description: Put the edits back that C(kubeadm upgrade) has dropped from the manifests of the control plane
version_added: 2.1.0
description:
  - Flags, mounts, variables, probes, resources and further containers are taken from kubeadm's copy of the earlier
    manifest, and are added to the new one. Needs the consent C(upgrade.put_back), which shows the lines that change.
  - "An edit is left out if the new program rejects it, if it names a file that the node lacks, or if it says where etcd
    has its data. Components restart one at a time, and one node at a time. If one does not stay up, its manifest is
    restored. But C(--encryption-provider-config) and the mounts stay once the API server has listened with them, and no
    rollback removes them: the Secrets that it has written could not be read."
  - The result says how to make the edits outlast the next upgrade.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the component would lose the edits
    again. The manifest of etcd is only restored while the other members have a quorum.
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
- name: Put the edits back that C(kubeadm upgrade) has dropped from the manifests of the control plane
  kuberevive.cluster.manifest_edits:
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
