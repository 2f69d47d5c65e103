#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the controller and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: encryption_proof
short_description: Find out which encryption key decrypts which record in etcd
version_added: 0.2.0
description:
  - Use it in one task that loops over every control plane node, first with V(keys), then with V(records). The fetched
    keys exist only in the memory of the process that runs the loop.
  - V(keys) fetches the C(EncryptionConfiguration) of a node and every copy next to it, encrypted by the node to a temporary
    certificate of this run.
  - V(records) reads the records of every covered resource from etcd, in pages, at one revision, and tries every known key on
    their first block. The first node whose etcd answers is enough; the items after it do nothing.
  - Only fingerprints, counts and names of records are kept, for M(kuberevive.cluster.judge).
  - If no API server uses encryption at rest, it does nothing and contacts no node.
options:
  host:
    description: Inventory name of the control plane node; needed because the task is delegated.
    type: str
  do:
    description: What this item does.
    type: str
    required: true
    choices: [keys, records]
  max_age:
    description: Seconds for which an earlier result of this run is reused, unless a step ran since.
    type: float
    default: 0
attributes:
  check_mode:
    description: Can run in check_mode; it reads only.
    support: full
notes:
  - Needs C(openssl) and C(curl) on the control plane nodes, and Python's cryptography 44 or newer and PyNaCl on the controller.
  - Never reports a change, never fails. If there is no proof, the result gives the reason.
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Find out which key decrypts which record
  kuberevive.cluster.encryption_proof:
    host: "{{ survey_item.1 }}"
    do: "{{ survey_item.0 }}"
  delegate_to: "{{ survey_item.1 }}"
  loop: "{{ ['keys', 'records'] | product(groups['masters']) }}"
  loop_control:
    loop_var: survey_item
  run_once: true
"""

RETURN = r"""
msg:
  description: What this item found, in one sentence.
  returned: always
  type: str
  sample: 41 encrypted records, 0 of them cannot be decrypted with any key
"""
