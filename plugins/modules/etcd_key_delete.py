#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_key_delete
short_description: Delete single keys of etcd that are undecodable or stale
version_added: 2.0.0
description:
  - A key is undecodable if each API server fails to decode it, it is not encrypted, and all etcd members have the same
    record. It is stale if it has no lease, and announces an API server that does not answer. Up to five keys of a kind
    are deleted, each only if it was not written since it was examined. A verified snapshot and each record are saved
    first.
  - The garbage collector then deletes what the object has owned. So an object that may be or own a claim is only
    deleted if all bound volumes have the reclaim policy C(Retain). A namespace or a CustomResourceDefinition is never
    deleted.
  - Needs the consent C(etcd.key_delete).
  - "C(rollback.yml) never undoes this repair: the record would break the API again; it is among the saved files."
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
- name: Delete single keys of etcd that are undecodable or stale
  kuberevive.cluster.etcd_key_delete:
    allow: [etcd.key_delete] # read in docs/consents.md what this consent allows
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
