#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: volume_release
short_description: Let the kubelet release or mount a volume that is stuck on its node
version_added: 2.0.0
description:
  - With the kubelet stopped, unmounts what has lost its FUSE daemon or its server, and moves a damaged C(vol_data.json)
    to the run directory. If the pod's volume is mounted beside that file, it is written again from the
    PersistentVolume, so that the driver can unmount. The kubelet then mounts the volume before it starts a container.
    Pods whose containers still have the dead mount are replaced. A mount that works, hangs or is busy stays, and no
    directory is deleted.
  - If a CSI driver runs but the kubelet does not know it, only the sidecar that registers it is restarted.
  - Needs the consent C(node.volume_stuck).
  - "C(rollback.yml) never undoes this repair: the volume would be stuck again; the damaged records are among the saved
    files."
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
- name: Let the kubelet release or mount a volume that is stuck on its node
  kuberevive.cluster.volume_release:
    allow: [node.volume_stuck] # read in docs/consents.md what this consent allows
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
