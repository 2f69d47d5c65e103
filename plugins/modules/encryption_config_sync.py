#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: encryption_config_sync
short_description: Restore the encryption configuration of an API server that decrypts the records in etcd
version_added: 0.1.0
description:
  - Fetches the configuration from the control plane node whose keys decrypt the records, encrypted for a temporary
    certificate. Saves the old file, writes the new one with the same mode and owner, and restarts kube-apiserver.
  - Keys are only kept in the memory of this process, never in a result, an argument or a file on the control machine.
  - "C(rollback.yml) never undoes this repair: an API server with the earlier configuration could not decrypt all
    records."
options:
  source:
    description:
      - The control plane node whose configuration is copied, by its name in the inventory. Refused unless the records
        in etcd prove that configuration right. By default, any node with the proven one.
      - Takes the place of the variable C(kuberevive_encryption_source).
    type: str
    version_added: 2.1.0
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    version_added: 1.0.0
    elements: str
seealso:
  - module: kuberevive.cluster.encryption_rewrite
    description: Repairs records that the API servers have written with different keys.
  - module: kuberevive.cluster.encryption_flag
    description: Repairs an API server that has lost the flag for its configuration.
  - module: kuberevive.cluster.encryption_proof
    description: Tells which key decrypts which records.
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Give the API servers the encryption configuration of m1, if that decrypts the stored Secrets
  kuberevive.cluster.encryption_config_sync:
    source: m1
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
