"""Restores a lost etcd quorum as a cluster of one member; the other members are replaced later."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import Any, cast

from ansible.errors import AnsibleError

from ...._diagnose.etcd.etcd_replacement import heard
from ...._diagnose.etcd.salvage_text import lost, precautions, risks, saved
from ...._inspect.etcd import etcd_gateway as gateway
from ...._salvage.salvage import blank, examine
from ...._salvage.stream import Unsalvageable
from ...._transport.waiting import wait
from ....model import Step
from ...clients.etcd_args import MEMBER_SCRIPTS, PeerArgs
from ...clients.etcd_client import EtcdClient, ScriptFailed, did, snapshot_into
from ...runtime.image_transfer import copy_held
from ...step_report import StepResult
from ...transfer.archived import stage, unpacked, workplace
from ...work import StepRefused, Work
from .after_restore import RESTART_CLIENTS
from .etcd_history import later_changes
from .etcd_keep import keep
from .etcd_source import stored_members
from .restore_args import RestoreArgs
from .salvage import files_on, sender
from .salvage_keys import keys_of
from .stopped_kubelets import Stopped

__all__ = ["apply"]

_RESTORE = "etcd_restore.sh"
_LIMIT = 1800  # seconds: the data is copied


def apply(work: Work, step: Step[RestoreArgs]) -> Iterator[StepResult]:
    """Prepare the source file if necessary, and restore etcd from the source.

    An interrupted run is repeated from the beginning: the data of the member is only replaced at the end.
    """
    if why := step.args.get("certificates"):
        raise StepRefused("certificate", f"etcd could not return to service ({why}): repair that first")
    if changes := step.args.get("changes"):
        yield did(False, *changes)
    make = next((each for name, each in _MAKERS.items() if step.args.get(name)), None)
    if make is None:
        yield from _restore(work, step, step.args)
        return
    with workplace(work, "", "restore") as place:
        file, told = make(work, step, place)
        yield did(False, *told)
        made = cast(RestoreArgs, {**step.args, **file})
        yield from _restore(work, replace(step, args=made), step.args if "origin" in file else made)


# The arguments that name a file which was made in the workplace, and lines for the operator.
_Made = tuple[dict[str, Any], list[str]]


def _of_backup(work: Work, step: Step[RestoreArgs], place: str) -> _Made:
    """Copy the snapshot in the run's backup to the node."""
    path = f"{place}/{step.args['database'].removesuffix('.tar.age').replace(' ', '?')}.db"
    with unpacked(work) as unpacker:
        stage(work, unpacker, unpacker.index.snapshot, path)
    return {"database": path}, []


def _of_running(work: Work, step: Step[RestoreArgs], place: str) -> _Made:
    """Save a snapshot of the running member. A copy of its data would keep a member list with any name and address."""
    return {"database": snapshot_into(work, step.args, place), "source": "snapshot", "foreign": True}, []


def _salvaged(work: Work, step: Step[RestoreArgs], place: str) -> _Made:
    """Write a fresh database from the damaged files. Refuse if less is left than the operator has agreed to."""
    origin, path = step.args["database"], f"{place}/salvaged.db"
    try:
        remains = examine(files_on(work, step.host, origin), keys_of(work))
        found = remains.summary()
        if found.gaps > step.args["salvaged"]["gaps"]:
            raise Unsalvageable("more of it is destroyed than when it was inspected")
        if found.is_unprotected and not step.args.get("unprotected"):
            why = "; ".join(found.key_problems) or "a key or a Node object is missing now"
            raise Unsalvageable(f"not all of its objects can be kept from deletion ({why})")
        remains.write(found.revision + step.args["bump"], sender(work, path))
    except Unsalvageable as error:
        raise StepRefused("changed", f"{origin} could not be salvaged, because {error}: run again") from None
    lines = [f"of {origin}, {saved(found)}", *(f"lost: {each}" for each in lost(found))]
    if found.is_damaged and not found.gaps:
        lines.append("it is damaged, but other pages and the write-ahead log have all that was destroyed")
    return {"database": path, "origin": origin}, [*lines, *precautions(found), *risks(found)]


def _of_nothing(work: Work, step: Step[RestoreArgs], place: str) -> _Made:
    """Write an empty database to the node."""
    path = f"{place}/empty.db"
    blank(step.args["bump"], sender(work, path))
    return {"database": path, "origin": path}, []


_MAKERS = {"archived": _of_backup, "running": _of_running, "salvaged": _salvaged, "empty": _of_nothing}


def _restore(work: Work, step: Step[RestoreArgs], searched: RestoreArgs) -> Iterator[StepResult]:
    """Hold the other members, copy their data, restore this member, and verify it.

    searched has the arguments with the file that still contains the member list.
    """
    yield from copy_held(work, step)
    etcd = EtcdClient(work, step.args)
    own = [step.args["peer_endpoint"]]
    revision = "0"
    if step.args["source"] == "member":
        seconds = _election(step)
        if not wait(seconds, lambda: "" if etcd.reads(own, 5 if seconds else 2)[0].ok else "no quorum"):
            yield did(False, f"the etcd member on {etcd.peer} reaches a quorum")
            return
        # One that was restarted without a quorum answers nothing; the plan has compared the databases.
        status = gateway.status(etcd.ask_peer("/v3/maintenance/status"))
        revision = str(status.revision) if status else "0"
    # Search the file before anything is stopped or replaced.
    others = {
        *step.args["other_urls"],
        *(() if step.args.get("empty") else stored_members(work, searched)),
    }
    # Without a quorum, the whole trial can wait until all others are held: after a failure the data is as it was.
    rehearsal = {**step.args, "rehearsal": "whole" if step.args["has_quorum"] else "tools"}
    yield work.outcome(work.pipe(_RESTORE, rehearsal, _LIMIT), f"try {step.args['database']}")
    if step.args["has_quorum"] and not step.args.get("running"):
        yield later_changes(etcd, step.args["source_revision"])
    with _kubelets(work, step) as kubelets:
        yield from _replace(work, step, etcd, kubelets, revision, sorted(others))


def _replace(
    work: Work, step: Step[RestoreArgs], etcd: EtcdClient, kubelets: Stopped, revision: str, others: list[str]
) -> Iterator[StepResult]:
    """Replace the data while no other member, and no pod that has moved, runs. `others` has the members' URLs."""
    with _released(work, step) as held:
        # This note tells the next run why a member with good data was stopped, even if this run fails.
        note = f"restoring {work.store.run_id} etcd is to be restored from the data on {etcd.peer}"
        for host, args in step.args["others"].items():
            if not args["why"]:
                held.append(host)
            hold = {**args, "why": args["why"] or note}
            yield work.outcome(work.pipe(MEMBER_SCRIPTS, hold, at=host), f"keep etcd on {host} from starting")
        if running := etcd.answering(others) or _heard_elsewhere(work, step, others):
            raise StepRefused("alive", f"another etcd member still answers at {', '.join(running)}")
        for host, args in step.args["others"].items():
            peers = [name for name in (*step.args["others"], step.host) if name != host]
            yield from keep(work, host, args["data_dir"], peers)
        yield from kubelets.stop()  # after the holds, which start a kubelet again
        stopped, held[:] = list(held), []
        answer = work.pipe(_RESTORE, {**step.args, "revision": revision, "host": step.host}, _LIMIT)
        if answer.values.get("kept") and not answer.late:
            held[:] = stopped
        yield work.outcome(answer, step.title)
    # At once: without this note, the next run would take the data of the others for that of the cluster.
    gone = {"do": "removed", "why": f"removed the quorum of etcd was restored from the member on {etcd.peer}"}
    for host, args in step.args["others"].items():
        yield work.outcome(
            work.pipe(MEMBER_SCRIPTS, {**args, **gone}, at=host), f"note that the cluster continues without {host}"
        )
    yield from kubelets.start(step.host)  # it runs etcd
    yield from _prove(etcd, step, is_bumped=bool(answer.values.get("bumped")))
    yield from kubelets.start()


def _election(step: Step[RestoreArgs]) -> int:
    """Return the seconds to wait for a leader election: 0 if all other members have lost their data."""
    others = step.args["others"].values()
    return 0 if others and all(args["why"] for args in others) else 15


def _prove(etcd: EtcdClient, step: Step[RestoreArgs], is_bumped: bool) -> Iterator[StepResult]:
    """Wait until the restored member reads and writes, and say which clients need a restart."""
    own = [step.args["peer_endpoint"]]
    if why := wait(180, lambda: etcd.why_unread(own), etcd.progress()):
        raise ScriptFailed(f"etcd on {etcd.peer} does not answer after its start as a cluster of one member: {why}")
    if why := wait(30, etcd.writes):
        raise ScriptFailed(f"etcd on {etcd.peer} answers, but a value could not be written and read: {why}")
    yield did(False, f"a value was written to etcd on {etcd.peer} and read again")
    if hosts := ", ".join(step.args["restart"]):
        yield did(False, f"restart kube-apiserver on {hosts}, which may wait for changes that are lost")
    if not is_bumped:  # kubelets are restarted later in the run (kubelet_relist)
        yield did(False, RESTART_CLIENTS)


def _heard_elsewhere(work: Work, step: Step[RestoreArgs], urls: list[str]) -> list[str]:
    """Return the URLs that answer another control plane node: a firewall may hide a process from the step's host."""
    for host, args in step.args["others"].items():
        peer = cast(PeerArgs, {"peer": host, "peer_ca": args["ca"], "peer_cert": args["cert"], "peer_key": args["key"]})
        with suppress(AnsibleError, StepRefused):  # this one cannot ask, for example without curl
            answers = EtcdClient(work, peer).ask(urls, "/health", limit=4)
            if found := [url for url, answer in zip(urls, answers, strict=True) if heard(answer)]:
                return found
    return []


@contextmanager
def _kubelets(work: Work, step: Step[RestoreArgs]) -> Iterator[Stopped]:
    """Start the stopped kubelets again after a failure, except those that would end their pods for an empty cluster."""
    kubelets = Stopped(work, step.args.get("rivals", {}))
    try:
        yield kubelets
    finally:
        kubelets.give_up(step.host if "etcd.cluster_empty" in step.codes else "")


@contextmanager
def _released(work: Work, step: Step[RestoreArgs]) -> Iterator[list[str]]:
    """Yield a list of held hosts, and release them on exit if the cluster had a quorum.

    The caller empties the list once the data may have been replaced. A failed part ends the step at its yield.
    """
    held: list[str] = []
    try:
        yield held
    finally:
        for host in held if step.args["has_quorum"] else ():
            with suppress(AnsibleError):  # the next run releases it
                work.pipe(MEMBER_SCRIPTS, {**step.args["others"][host], "do": "release"}, at=host)
