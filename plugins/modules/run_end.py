#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: run_end
short_description: (internal) Release the cluster lock and remove old saved files
version_added: 1.0.0
description:
  - Internal. Only the roles of this collection call this module, and any release may change or remove it.
  - The first repair of a run locks the cluster on all control plane nodes that can be reached, so that no other run
    changes it at the same time. This module releases the lock. Without it, the lock expires after the time limit of
    the last step, and a run on the same machine ignores it as soon as this run has ended.
  - On nodes that the run changed, and on all control plane nodes if it changed one, the saved files of old runs are
    removed, until they take at most 2 GiB and a tenth of the disk. This run, data that was moved away and encryption
    keys are kept, and so is the newest snapshot of etcd for 90 days.
  - All files of the runs that C(backup.remove=RUN) names in C(kuberevive_allow) are removed, unless a process uses
    them.
options:
  keep:
    description: Maximum number of runs whose saved files are kept; V(0) keeps all.
    type: int
    default: 10
  healthy:
    description: Whether the cluster was found to be healthy. If not, nothing is removed.
    type: bool
    default: true
attributes:
  check_mode:
    description: Can run in check_mode; it then does nothing.
    support: full
notes:
  - Needs no Python and no temporary file on the node.
  - Only reports a change if it has removed a run that was named.
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: End the repairs
  kuberevive.cluster.run_end:
    keep: 10
  register: ended

- name: Show which saved files were removed or kept
  ansible.builtin.debug:
    msg: "{{ ended.lines }}"
"""

RETURN = r"""
lines:
  description: The saved files that were removed, one sentence each.
  returned: success
  type: list
  elements: str
"""
