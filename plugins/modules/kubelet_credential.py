#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubelet_credential
short_description: Issue a new client certificate for a kubelet
version_added: 0.1.0
description:
  - The node generates a key, which never leaves it, and a CSR. A control plane node with the CA key signs the CSR if it
    is only for that node. The node verifies the certificate and configures the kubelet to use it.
  - If the node has an older certificate that is still valid, that one is used.
  - "C(rollback.yml) never undoes this repair: the cluster did not accept the earlier credentials."
options:
  new_key:
    description:
      - Issues a certificate for a new key even if the node has an older certificate that is still valid. A credential
        that needs no repair is not replaced.
      - Takes the place of the variable C(kuberevive_kubelet_new_key).
    type: bool
    version_added: 2.1.0
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    version_added: 1.0.0
    elements: str
seealso:
  - module: kuberevive.cluster.kubelet_kubeconfig
    description: Recreates a missing or damaged kubelet.conf.
  - module: kuberevive.cluster.kubelet_start
    description: Starts the kubelet afterwards.
  - module: kuberevive.cluster.certs_renew
    description: Renews the certificates of the control plane.
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Replace the expired certificate of kubelet.conf, and do not fall back on an older one
  kuberevive.cluster.kubelet_credential:
    new_key: true

- name: Start the kubelet, if it has exited with the expired certificate
  kuberevive.cluster.kubelet_start:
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
