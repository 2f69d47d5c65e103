#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: encryption_proof
short_description: Find out which encryption key decrypts which record in etcd
version_added: 0.1.0
description:
  - Fetches the C(EncryptionConfiguration) of each control plane node and every copy next to it, encrypted by the node
    to a temporary certificate of this run. The keys exist only in the memory of the process that runs the task.
  - Then reads the records of every covered resource from etcd, in pages, at one revision, and tries every known key on
    their first block. The first node whose etcd answers is enough.
  - Only fingerprints, counts and names of records are kept. M(kuberevive.cluster.judge) and the repairs use this
    result, and make their own if there is none.
  - If no API server uses encryption at rest, it does nothing and contacts no node.
options:
  wait:
    description: After a repair of this run, waits up to 90 seconds for etcd to start.
    type: bool
    default: false
    version_added: 1.1.0
  max_age:
    description: Seconds for which an earlier result of this run is reused, unless a step ran since.
    type: float
    default: 0
attributes:
  check_mode:
    description: Can run in check_mode; it reads only.
    support: full
notes:
  - Needs C(openssl) and C(curl) on the control plane nodes, and Python's cryptography 44 or newer and PyNaCl on the
    control machine.
  - Never reports a change, never fails. If there is no proof, the result gives the reason.
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Find out which key decrypts which record
  kuberevive.cluster.encryption_proof:
  run_once: true
  register: proof

- name: Show how many records no key decrypts
  ansible.builtin.debug:
    msg: "{{ proof.msg }}"
  run_once: true
"""

RETURN = r"""
msg:
  description: What it found, in one sentence.
  returned: always
  type: str
  sample: 41 encrypted records, 0 of them cannot be decrypted with any key
"""
