#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: image_copy
short_description: Copy missing or damaged images of the control plane from another node
version_added: 1.0.0
description:
  - "Exports an image that the kubelet cannot pull from the container runtime of another node, and imports and pins it
    under the same name. The other images of the static pods and of kube-system follow if missing: the kubelet only
    names them once it has the pause image. Then a pause container must run."
  - Images are never renamed. The damaged files of an image are written again, as by
    M(kuberevive.cluster.layer_restore). If none is found, the image is removed, with the files of its exited
    containers, when a copy with the same ID is on the node; not while a container of it is running.
  - If containerd cannot import it because of snapshot directories that its database has forgotten, these are moved to
    C(kuberevive-RUN) in its directory.
  - After an interrupted pull, a kubelet with C(KubeletEnsureSecretPulledImages) gives the image to no pod. Its record
    of that pull is moved to the run directory, unless it names credentials.
  - Restarts the kubelet, because it would wait up to five minutes before it tried again.
  - "C(rollback.yml) never undoes this repair: images are left in place."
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
- name: Copy missing or damaged images of the control plane from another node
  kuberevive.cluster.image_copy:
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
