#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: run_undo
short_description: Undo on a node what an earlier run changed there
version_added: 1.0.0
description:
  - Restores the files that the run overwrote, from its saved files, with owner, mode and time; removes files that it
    created; disables services that it enabled. The kubelet is restarted if it reads any of these files only at startup.
  - A repair is undone completely or not at all. It is not undone if one of its files was changed since, or if the node
    would lack something that it needs. Repairs that changed data in etcd are not undone.
  - Objects of the API that M(kuberevive.cluster.rbac_objects), M(kuberevive.cluster.kubeadm_config) and
    M(kuberevive.cluster.webhook_ignore) created or changed become what they were, unless somebody has changed them
    since. The API server of the node must be running.
  - If the run restored etcd, the earlier data returns on all control plane nodes together, and the current data is
    moved away. If anything was written to etcd since, this must be named in O(also), as V(etcd_quorum_restore).
  - The certificates of a control plane node are restored the way new ones are installed by
    M(kuberevive.cluster.certs_renew). Before that, all components must be healthy; if a certificate is not valid for
    another day, or not served afterwards, nothing is changed.
  - What is replaced is saved before, so that the undo can be undone. If it fails on one node, the other nodes are
    not changed.
options:
  run:
    description: Id of the run, as M(kuberevive.cluster.run_info) returns it.
    type: str
    required: true
  also:
    description:
      - Names of repairs that are undone although the node would lack something afterwards, such as V(hosts_entry).
      - V(all) names all of these.
    type: list
    elements: str
    default: []
attributes:
  check_mode:
    description: Can run in check_mode; it then returns what would be undone.
    support: full
notes:
  - Requires M(kuberevive.cluster.node_info) to have run for this host before.
  - Needs no Python and no temporary file on the node.
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Undo a run
  kuberevive.cluster.run_undo:
    run: 20261220T031500Z-0a1b2c3d
  register: undone

- name: Show what was undone
  ansible.builtin.debug:
    msg: "{{ undone.lines }}"
"""

RETURN = r"""
lines:
  description: The changes, and the repairs that are not undone with the reason, one sentence each.
  returned: success
  type: list
  elements: str
due:
  description: In check mode, whether anything would be undone.
  returned: in check mode
  type: bool
msg:
  description: All of them.
  returned: always
  type: str
  sample: restored /etc/hosts
"""
