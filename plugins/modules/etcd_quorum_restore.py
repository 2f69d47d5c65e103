#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_quorum_restore
short_description: Restore a lost etcd quorum from one surviving member
version_added: 1.0.0
description:
  - "Stops etcd on all other control plane nodes, and makes the surviving member the only one of its cluster: etcd does
    that itself (C(--force-new-cluster)), with a copy of the data. The copy replaces the data only after it has answered
    a linearizable read. Its revision is raised, so that clients read their objects again. The previous data is moved to
    the run directory."
  - "Before that, the data of every member is copied with checksums: to its run directory if that has room; that of the
    other members to another control plane node if not."
  - "If no member starts with its data, for example because the write-ahead logs are damaged, new data is made from a
    database file or a snapshot on a control plane node, with C(etcdutl) or C(etcdctl) from the image of etcd: from the
    one with the highest revision, or from the snapshot that C(kuberevive_etcd_snapshot) names. A file that turns out to
    be damaged is not offered again. The cluster's backup comes last, with the consent C(backup.restore=TIME). With that
    consent, C(restore-etcd.yml) prefers the backup to newer data."
  - Refused before anything is stopped if the server certificate of that member is unusable; if the cluster has a
    quorum, also if the peer certificate of any member is. A snapshot is not restored on a node whose etcd has a later
    minor version than a working member, which could not join again.
  - "Of a database that is damaged, or older than its log, a fresh one is made first: of all pages that are whole, and
    of the committed requests in the log. Objects whose owner or claim is lost are changed so that no controller deletes
    them, also encrypted ones. Where that is not possible, it needs C(etcd.objects_unprotected). The original files are
    only read."
  - If the members belong to different clusters, that of the host in the consent continues. If no data is left at all,
    the consent C(etcd.start_empty) lets the cluster begin anew.
  - The same is done if etcd was started without its data, and the cluster is new and empty, and if C(restore-etcd.yml)
    asks for it.
  - Before a restore from a file, the pods and volumes of the nodes are compared with it. Pods whose name or volume the
    file gives to another pod are stopped first, with their kubelets. A claim that would get an empty volume needs the
    consent C(etcd.claims_emptied), and a pod that may have moved to a node that cannot be inspected
    C(etcd.pods_unseen). If the file labels a pod as a primary that has restarted since, the other servers of its
    database are stopped first, too. If that pod does not run while they do, the restore needs C(etcd.primary_outdated).
    If one of them is on a node that cannot be inspected, it needs C(etcd.pods_unseen).
  - Afterwards, M(kuberevive.cluster.etcd_member_replace) adds the other members again, one at a time.
  - Changes that only the other members had stored are lost, so it needs the consent C(etcd.quorum_restore=HOST) with
    the name of the surviving member, or C(etcd.snapshot_restore=HOST:PATH) with the snapshot. One with another CA or
    other members also needs C(etcd.snapshot_foreign), and one of which a part is destroyed C(etcd.snapshot_damaged).
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because all changes since the restore would
    be lost.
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
- name: Restore a lost etcd quorum from one surviving member
  kuberevive.cluster.etcd_quorum_restore:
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
