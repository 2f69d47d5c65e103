#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: disk_space
short_description: Free space on a full disk
version_added: 0.1.0
description:
  - The plan lists the files, and the node frees no others. On a full disk, package caches go first, then the logs that
    have filled it, then the logs of the system and of pods, until the target is reached. Other files of the site go
    only until the finding ends, the oldest first. If an etcd member is lost, its replacement gets the room that it
    needs. Under DiskPressure on a disk that has room, only the logs that the finding names are emptied.
  - A disk is full below 100 MB or 1,000 inodes. On any other disk, only logs of the kubelet, the runtime and the
    control plane go without the consent C(host.delete_files). Security logs always need it, and so do gigabytes of an
    application's files. Nothing is deleted unless that can help, and the step fails if the finding stays.
  - The result lists every file with its size. Only files are removed, never directories.
  - Never touches images, volumes, data of pods, the storage of the container runtime, etcd data, audit logs, or the
    buffers of log shippers.
  - "C(rollback.yml) never undoes this repair: the files that it removed were not saved."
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
- name: Free space on a full disk
  kuberevive.cluster.disk_space:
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
