#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: layer_restore
short_description: Restore the damaged images with which pods fail
version_added: 2.0.0
description:
  - Compares each layer with its blob, or else with the same layer on another node, and writes only the damaged files
    again. So all images that share the layer are whole afterwards, no image is removed, and running containers go on. A
    damaged blob is copied from another node.
  - If the runtime misses a layer whose files cannot be compared, the image is replaced as by
    M(kuberevive.cluster.image_copy).
  - Restarts the kubelet, because it would wait up to five minutes before it tried again. Needs the consent
    C(runtime.layer_damaged).
  - "C(rollback.yml) never undoes this repair: the files are those of the image again."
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
- name: Restore the damaged images with which pods fail
  kuberevive.cluster.layer_restore:
    allow: [runtime.layer_damaged] # read in docs/consents.md what this consent allows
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
