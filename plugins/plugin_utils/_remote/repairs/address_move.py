"""Moves the control plane of a node to its new address: certificates, the etcd member list, then its files."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_client import did, snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_members import EtcdMembers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.kubeadm_stored import edit_stored
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.repairs.certs_renew import renew
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]

_SCRIPTS = "unit_hold.sh image_pin.sh etcd_hold.sh kubelet_lib.sh address_move.sh"


def apply(work: StepBase, step: Step) -> Iterator[Part]:
    """Each part can be repeated, and the manifest of etcd is changed last: until then, the next run finds the old address."""
    args = dict(step.args)
    certificates, admin = args.pop("certificates"), args.pop("admin")
    etcd = EtcdMembers(work, args)
    yield work.outcome(work.pipe(_SCRIPTS, {**args, "do": "try"}), step.title)
    etcd.gate()
    etcd.movable()
    yield snapshot(work, args)
    yield renew(work, certificates, step.title)
    if admin:
        why = {"why": f": its ClusterStatus has {args['new']}"}
        edit = partial(_status, args["old"], args["new"])
        yield edit_stored(work, admin | why, step.title, "ClusterStatus", edit, at=etcd.peer)
    yield etcd.move()
    yield work.outcome(work.pipe(_SCRIPTS, {**args, "do": "move"}), step.title)
    yield etcd.prove()
    yield did(False, args["left"])


def _status(old: str, new: str, text: str) -> str:
    """The ClusterStatus of kubeadm up to 1.21 with the new address; empty: it does not have the old one."""
    moved, count = re.subn(rf"(?m)(?<=advertiseAddress: ){re.escape(old)}$", new, text)
    return moved if count else ""
