"""Move the control plane of a node to its new address: certificates, the etcd member list, then its files."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import partial
from typing import cast

from ..._transport.waiting import wait
from ...model import Step
from ..clients.etcd_args import MemberArgs
from ..clients.etcd_client import EtcdClient, did, snapshot
from ..clients.etcd_progress import EtcdProgress
from ..etcd.members.etcd_members import EtcdMembers, refuse_if_cloned
from ..pki.renewal import renew
from ..rbac.kubeadm_stored import edit_stored
from ..step_report import StepResult
from ..work import Work
from .address_move_plan import MOVE_SCRIPTS, MoveArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[MoveArgs]) -> Iterator[StepResult]:
    """Move the node to its new address.

    Each part can be repeated, and etcd's manifest is changed last: until then, the next run finds the old address.
    """
    args, member = step.args, cast(MemberArgs, step.args)
    yield work.outcome(work.pipe(MOVE_SCRIPTS, {**args, "do": "try"}), step.title)
    if "admin" in args:
        yield from _with_quorum(work, step, member)
    else:
        if "certificates" in args:
            refuse_if_cloned(EtcdClient(work, member), member)
            yield work.outcome(work.pipe("mark.sh", args), step.title)
            yield renew(work, args["certificates"], step.title)
        yield work.outcome(work.pipe(MOVE_SCRIPTS, {**args, "do": "move"}), step.title)
    yield did(False, args["left"])


def _with_quorum(work: Work, step: Step[MoveArgs], member: MemberArgs) -> Iterator[StepResult]:
    """Move a node while the other members have a quorum: snapshot, certificates, member list, then the files."""
    etcd, args, admin = EtcdMembers(work, member), step.args, step.args["admin"]
    etcd.gate()
    etcd.movable()
    yield snapshot(work, member)
    yield renew(work, args["certificates"], step.title)
    if admin:
        why = {"why": f": its ClusterStatus has {args['to']}"}
        edit = partial(_status, args["from"], args["to"])
        yield edit_stored(work, admin | why, step.title, "ClusterStatus", edit, at=etcd.peer)
    yield etcd.move()
    yield work.outcome(work.pipe(MOVE_SCRIPTS, {**args, "do": "move"}), step.title)
    progress = EtcdProgress(work, step.host, member["data_dir"])
    wait(240, lambda: "" if etcd.reads(member["client_urls"][:1])[0].ok else "no answer", progress)
    yield etcd.prove()
    if admin:
        search = {**admin, "old": [args["from"]]}
        answer = work.pipe("address_search.sh", search, at=etcd.peer)
        unread = (
            () if answer.done else (f"ConfigMaps and workloads were not searched for {args['from']}: {answer.why}",)
        )
        yield StepResult(lines=(*answer.lines, *unread))


def _status(old: str, new: str, text: str) -> str:
    """Return kubeadm's ClusterStatus (up to 1.21) with the new address, or "" if the text lacks the old address."""
    moved, count = re.subn(rf"(?m)(?<=advertiseAddress: ){re.escape(old)}$", new, text)
    return moved if count else ""
