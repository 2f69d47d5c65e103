#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: encryption_rewrite
short_description: Re-encrypt records that API servers wrote with different keys, so that one key decrypts all of them
version_added: 0.1.0
description:
  - First, all control plane nodes get a configuration with all keys. Then kube-apiserver rewrites all records that are
    not encrypted with the most frequent key. Then all control plane nodes get the configuration with only this key. The
    API servers are restarted one at a time, each once the one before it is ready.
  - If the padding of a record is valid with another key of the same name by accident, the record is rewritten directly
    in etcd, in a transaction that only succeeds if the record is unchanged.
  - The next run continues after an interrupted one. Keys are only kept in the memory of this process.
  - "C(rollback.yml) never undoes this repair: records in etcd were encrypted again with another key."
options:
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    version_added: 1.0.0
    elements: str
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Re-encrypt records that API servers wrote with different keys, so that one key decrypts all of them
  kuberevive.cluster.encryption_rewrite:
    allow: [apiserver.encryption_mixed_keys] # read in docs/consents.md what this consent allows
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
