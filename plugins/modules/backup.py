#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: backup
short_description: Make, list, verify or open an encrypted backup of the cluster
version_added: 1.1.0
description:
  - A backup is one archive with a snapshot of etcd and the keys and configuration of each host, encrypted in the format
    of age.
  - Before it is stored, etcd and an API server are started from it on a node, without a network, and every kind of
    object is listed. If that fails, the backup is stored as not proven, and the task fails.
  - Except for V(check) and V(list), M(kuberevive.cluster.node_info) must have inspected the nodes in this run. Use
    C(run_once).
requirements:
  - pyrage
  - boto3, for S3
options:
  do:
    description:
      - V(make) makes a backup, and removes older ones. V(check) only checks the public keys and the location for that.
      - V(list) prints the backups. It needs no key.
      - V(open) reads the newest backup of this cluster to its end, and lets the repairs of this run use it.
      - V(verify) does the same, and repeats its test restore.
    type: str
    choices: [make, check, list, open, verify]
    default: make
  location:
    description: A directory of the control machine, or C(s3://BUCKET/PREFIX). To read a backup, also a single archive.
    type: str
    required: true
  endpoint:
    description: The URL of storage with the API of S3 that is not Amazon's.
    type: str
  recipients:
    description: The public keys (age, ssh-ed25519 or ssh-rsa) that a new backup is encrypted for, or files that contain
      them. A list, or a text with commas. Without any, C(kuberevive-backup.key.pub) in the current directory is used,
      unless other users can write to that file or directory.
    type: raw
  key:
    description: The file with a private key that opens the backup.
    type: path
  images:
    description: Whether a new backup includes the images of the control plane and of C(kube-system).
    type: bool
    default: false
  keep_days:
    description: Of so many days with a proven backup, the last one is kept.
    type: int
    default: 7
  keep_weeks:
    description: The same for weeks.
    type: int
    default: 4
  needed:
    description: If false, a backup that cannot be opened is only a warning.
    type: bool
    default: true
  report_dir:
    description: Directory on the control machine for C(backup.json). If empty, no file is written.
    type: str
attributes:
  check_mode:
    description: Can run in check_mode; it makes no backup and no test restore then.
    support: full
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Make a backup
  kuberevive.cluster.backup:
    location: /srv/backups
    recipients: [/etc/kuberevive/backup.pub]
  run_once: true
  register: made

- name: Show where the archive is
  ansible.builtin.debug:
    msg: "{{ made.path }}"
  when: not ansible_check_mode
  run_once: true
"""

RETURN = r"""
public_key:
  description: The file in which a public key is expected.
  returned: if the task fails for lack of a public key
  type: str
path:
  description: The archive.
  returned: if one was made or opened
  type: str
  sample: /srv/backups/kuberevive-3f9c2a71b0de-20260102T030405Z.tar.age
backup:
  description: The receipt of the new backup.
  returned: with V(make)
  type: dict
trial_seconds:
  description: How long its test restore took.
  returned: with V(make)
  type: float
backups:
  description: The receipts, the oldest first.
  returned: with V(list)
  type: list
  elements: dict
tried:
  description: Whether the test restore was repeated.
  returned: with V(verify)
  type: bool
"""
