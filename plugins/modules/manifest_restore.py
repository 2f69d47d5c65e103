#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: manifest_restore
short_description: Recreate static pod manifests of the control plane
version_added: 1.0.0
description:
  - Copies a missing, empty or damaged manifest from another control plane node of the same version, with the address
    and the name of this one. Refused if these nodes differ in its flags, or if it names other addresses of theirs.
    Refused for etcd if its data directory has no write-ahead log or its member is not in the cluster any more, and for
    a manifest with variables that may contain a secret. One that was edited by hand is corrected by
    M(kuberevive.cluster.config_revert), or else replaced with the consent C(config.revert).
  - "On the only control plane node, it is the newest copy with the same version and address: from the cluster's backup,
    the saved files of an earlier run, or a backup of C(kubeadm upgrade). Without one, kubeadm generates it from
    C(kubeadm-config); that of etcd from its defaults, if its image and data are the newest on the node. Later changes
    are lost, and the saved copy of a run has the fault that the run repaired. So this needs the consent
    C(kubelet.manifest_generated). If kubeadm cannot generate a manifest, or one that decrypts the Secrets, it is made
    of the last mirror pod that was ready. Refused if Secrets are encrypted and no such manifest would decrypt them."
  - A manifest that a stopped upgrade has lost comes from kubeadm's backup of it, without a consent. It keeps the old
    image if kubeadm had not installed the new manifest, and gets the new image otherwise. No source gives etcd or the
    API server an older minor version than the one that has written the data.
  - Any other manifest that is missing may have been moved away on purpose, which is how a static pod is stopped. So
    this needs the consent C(kubelet.manifest_missing).
  - "C(rollback.yml) never undoes this repair: the kubelet would stop a component of the control plane."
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
- name: Recreate static pod manifests of the control plane
  kuberevive.cluster.manifest_restore:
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
