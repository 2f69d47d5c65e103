"""Undoes on a node what an earlier run changed there. Restored certificates are verified like new ones."""

from __future__ import annotations

import base64
import re
import shlex
from collections.abc import Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import Any, TypedDict, cast

from ..._diagnose.common.node_gates import exclusion
from ..._diagnose.pki.certificates import ONLY_THESE
from ..._inspect.etcd.etcd_gateway import coded
from ...model import Cluster, Node, Step
from .. import registry
from ..clients.api_access import admin_args
from ..guards.etcd_quorum import keeps_quorum
from ..guards.kubelet_gate.in_step import need_gate
from ..guards.quorum_args import Quorum, quorum_args
from ..guards.upgrade_gate import check_upgrade
from ..guards.volume_gate import check_restart
from ..pki.renewal import sign_and_renew
from ..step_report import StepResult
from ..work import StepRefused, Work
from . import etcd_undo
from .object_undo import object_changes
from .undo import CERTIFICATES, FileChange, Undo, changes_of, objects_of, of_trial, title_of, undo_of, with_etcd
from .undo_by_time import completed

__all__ = ["SCRIPTS", "apply", "carry_out", "check_kubelets", "describe_changes", "kept", "read", "undo_in"]

SCRIPTS = "run_undo.sh"
_OBJECTS = "object_undo.sh"
_ETCD = "etcd_quorum_restore"
_GOES_BACK = "upgrade_undo"
_MAY_STOP = "the other etcd members have a quorum without this one, which may stop now"
_NO_QUORUM = "the undo may stop the etcd member of this node, and etcd is not proven to have a quorum without it"
_SWITCHES = {
    "swapon": "enable the swap area",
    "rmmod": "unload the kernel module",
    "modprobe": "load the kernel module",
}
_OF_HOLDERS = {
    "move_path": "put the leftover {target} back, unless that path exists again",
    "rename_container": "give the leftover container its name {earlier} back, unless another one has that name",
}
_STAYS = {  # what remains although that object is restored
    "/configmaps/kube-proxy": (
        "not undone: the pods of kube-proxy keep their server; if the earlier one answers, restart them:"
        " kubectl -n kube-system rollout restart daemonset kube-proxy"
    ),
    "/daemonsets/kube-proxy": "not undone: the rules that kube-proxy has made stay on each node until it reboots",
}
# The fields of Undo that run_undo.sh gets.
_FIELDS = ("back", "away", "switches", "settings", "host_name", "addresses", "kubelet")
_NOTHING = dict.fromkeys((*_FIELDS, "healthz"), "")


class UndoArgs(TypedDict):
    run: str
    named: list[str]


def read(
    work: Work, run: str, named: Collection[str], cluster: Cluster, trial: str = "", *, spares_etcd: bool = False
) -> Undo:
    """Return what can be undone of that run on the node, or of one trial of it.

    Raises StepRefused if that is unknown or forbidden. spares_etcd: the caller sees to it that no member stops.
    """
    node = _node(work)
    answer = work.pipe(SCRIPTS, {**_NOTHING, "do": "tell", "id": run}, 120)
    if not answer.done:
        raise StepRefused("unknown", f"the journal of the run could not be read: {answer.why}")
    if "too_new" in answer.values:
        raise StepRefused("too_new", answer.values["too_new"])
    needed = _NO_QUORUM if _has_member(node) and not spares_etcd and not _quorum(node, cluster) else ""
    undo = undo_in(answer.values, named, _objects_now(work, node, answer.values), needed, trial)
    if any(each.startswith(f"{node.login}/") for each in undo.addresses):
        raise StepRefused(
            "login", f"the undo would remove the address at which {work.host} is reached: change its ansible_host"
        )
    restored = etcd_undo.restored_by(run, cluster)
    if restored is None or trial:
        return undo
    if restored.name != node.name:
        return with_etcd(undo, ())  # the host with the restored data decides about etcd
    # "all" does not cover an undo that loses data.
    if _ETCD not in named and (lost := etcd_undo.would_lose(restored, _revision(answer.values))):
        return with_etcd(undo, (), f"{lost}; to undo it anyway, name {_ETCD} in kuberevive_undo")
    hosts = sorted(etcd_undo.find(work, run, cluster))
    for master in cluster.masters:
        if _stays_gone_back(work, run, master.name, undo.back if master.name == node.name else ()):
            why = f"the API server of {master.name} has gone back to a version that is older than the earlier data"
            return with_etcd(undo, (), f"{why}: undo {_GOES_BACK} or upgrade again, then repeat this rollback")
    return with_etcd(undo, hosts)


def _stays_gone_back(work: Work, run: str, host: str, returning: Collection[str]) -> bool:
    """Tell whether that run has taken an upgrade of the host's API server back, and its newer manifest stays away.

    returning: the files of the host that get their earlier content before the data of etcd does.
    """
    answer = work.pipe(SCRIPTS, {**_NOTHING, "do": "tell", "id": run}, 120, at=host)
    if why := answer.unfinished or answer.values.get("too_new"):
        raise StepRefused("unknown", f"the journal of the run on {host} could not be read: {why}")
    texts = {change.text for change in changes_of(_text(answer.values, "journal")) if change.kind == _GOES_BACK}
    for path, file in _files(answer.values).items():
        if path.endswith("/kube-apiserver.yaml") and f"put {path}" in texts:
            return file.now != file.before and path not in returning
    return False


def _has_member(node: Node) -> bool:
    """Return whether the node has or may have an etcd member."""
    return (node.is_master or "etcd" in node.groups) and (node.etcd is None or node.etcd.here)


def _quorum(node: Node, cluster: Cluster) -> Quorum | None:
    """Return the "quorum" of quorum_args, or None unless etcd is known to have a quorum without this node's member."""
    if node.etcd is not None and node.etcd.here:
        with suppress(registry.Refuse):
            quorum = quorum_args(node, cluster)["quorum"]
            return quorum if len(quorum["others"]) >= quorum["needed"] else None
    return None


def _prove_quorum(work: Work, quorum: Quorum | None) -> StepResult:
    """Prove that the other members have a quorum, or refuse.

    A member that this run may have stopped does not count: it may still answer for some seconds.
    """
    stopped = {step.host for step in work.store.steps() if _MAY_STOP in step.lines}
    with suppress(StepRefused):
        others = [each for each in quorum["others"] if each["peer"] not in stopped] if quorum else []
        if quorum and keeps_quorum(work, {**quorum, "others": others}):
            return StepResult(lines=(_MAY_STOP,))
    raise StepRefused("no_quorum", f"{_NO_QUORUM}: run it again when all other members are healthy")


def _objects_now(work: Work, node: Node, values: dict[str, str]) -> dict[str, str]:
    """Read the current versions of the objects that the run changed, as far as this node's API server answers."""
    paths = objects_of(changes_of(_text(values, "journal")))
    if not paths:
        return {}
    if node.apiserver is None or not node.apiserver.listening:
        work.say("undo", "objects of the API cannot be read, because kube-apiserver is not running on this node")
        return {}
    answer = work.pipe(_OBJECTS, {**admin_args(node), "do": "read", "paths": paths}, 300)
    if not answer.done:
        work.say("undo", f"objects of the API cannot be read: {answer.why}")
    return answer.values


def _revision(values: dict[str, str]) -> int:
    """Return the revision at which the journal says that etcd was restored, or 0."""
    found = re.findall(r"\trestored etcd at revision (\d+)$", _text(values, "journal"), re.MULTILINE)
    return int(found[-1]) if found else 0


def _text(values: dict[str, str], name: str) -> str:
    """Return the named value decoded from base64, or "" if it is absent."""
    return base64.b64decode(values.get(name, "")).decode(errors="replace")


def _files(values: dict[str, str]) -> dict[str, FileChange]:
    """Return by path the files that the run has changed."""
    rows = [line.split("\t", 4) for line in _text(values, "files").splitlines()]
    return {path: FileChange(now, before, written, bool(over)) for now, before, written, over, path in rows}


def undo_in(
    values: dict[str, str],
    named: Collection[str],
    now: Mapping[str, str] | None = None,
    needed: str = "",
    trial: str = "",
) -> Undo:
    """Build the Undo from the answer of run_undo.sh. See object_changes for `now`, and undo_of for `needed`."""
    files = _files(values)
    times = (line.split(" ", 1) for line in _text(values, "modified").splitlines())
    ended = max(map(int, values.get("ended", "").split()), default=0)
    journal, files = completed(_text(values, "journal"), files, {path: int(time) for time, path in times}, ended)
    changes = changes_of(of_trial(journal, trial) if trial else journal)
    objects = object_changes(_text(values, "objects"), now or {})
    return undo_of(changes, files, named, objects, needed, is_trial=bool(trial))


def apply(work: Work, step: Step[UndoArgs], cluster: Cluster) -> Iterator[StepResult]:
    """Undo the run on this node.

    Certificates come first, because the state of the cluster may refuse them. The data of etcd comes last, because etcd
    may have no quorum afterwards.
    """
    try:
        check_upgrade(_node(work), cluster)
    except registry.Refuse as no:
        raise StepRefused("busy", no.reason) from None
    run = step.args["run"]
    undo = read(work, run, step.args["named"], cluster)
    if undo.kubelet or undo.etcd:
        try:
            check_restart(_node(work), cluster)
        except registry.Refuse as no:
            raise StepRefused("volume", no.reason, no.consent) from None
    check_kubelets(work, undo, cluster)
    if undo.certificates:
        yield from _certificates(work, step, cluster)
    yield from carry_out(work, step.title, run, undo, cluster)
    if undo.etcd:
        yield from etcd_undo.apply(work, run, cluster)
    yield StepResult(lines=kept(undo))


def check_kubelets(work: Work, undo: Undo, cluster: Cluster) -> None:
    """Raise StepRefused if the undo restarts a kubelet that does not pass the gate."""
    switched = (switch.split(" ", 1) for switch in undo.switches)
    units = {name.removesuffix(".service") for word, name in switched if word == "try-restart"}
    runtime = _node(work).runtime if units else None
    changed = (*undo.back, *undo.away)
    if undo.kubelet or "kubelet" in units:
        need_gate(work, cluster, work.host, changed)
    elif runtime is not None and units & {runtime.unit, runtime.shim}:
        need_gate(work, cluster, work.host, changed, by_runtime=True)
    for host in undo.etcd:  # the hold of a member restarts its kubelet
        need_gate(work, cluster, host)


def carry_out(work: Work, title: str, run: str, undo: Undo, cluster: Cluster) -> Iterator[StepResult]:
    """Make the changes of an undo, except those of certificates and of etcd's data."""
    for path, change in undo.objects:
        method, body = change.request
        request = {"do": "write", "path": path, "method": method, "body": coded(body)}
        yield work.outcome(work.pipe(_OBJECTS, {**admin_args(_node(work)), **request}, 120), title)
    if undo.back or undo.away or undo.switches or undo.settings or undo.host_name or undo.addresses:
        node = _node(work)
        if undo.may_stop_etcd and _has_member(node):
            yield _prove_quorum(work, _quorum(node, cluster))
        args = {name: getattr(undo, name) for name in _FIELDS}
        args["healthz"] = node.kubelet.healthz_at if node.kubelet else ""
        yield work.outcome(work.pipe(SCRIPTS, {"do": "undo", "id": run, **args}), title)
    if undo.kernel:
        yield work.outcome(work.pipe("packet_path.sh", {"make": "", "take_back": undo.kernel}), title)
    for removal, target, earlier in undo.holders:
        back = {"do": f"{removal}_back", "target": target, "seen": "", "earlier": earlier}
        yield work.outcome(work.pipe("holder_remove.sh", back), title)
    if undo.firewall:
        yield work.outcome(work.pipe("firewall_close.sh", {"rows": undo.firewall}), title)
    if undo.modes:
        yield work.outcome(work.pipe("key_mode.sh", {"rows": undo.modes}), title)


def _certificates(work: Work, step: Step[UndoArgs], cluster: Cluster) -> Iterator[StepResult]:
    """Restore the earlier certificates through certs_renew, which verifies them."""
    everything = replace(cluster, renew_all=frozenset({step.host}), settings={**cluster.settings, ONLY_THESE: []})
    try:
        planned = registry.KINDS[CERTIFICATES].plan(cluster.node(step.host), everything, ())
    except registry.Refuse as no:
        raise StepRefused("certificates", f"the earlier certificates cannot be restored: {no.reason}") from None
    args = {**planned.args, "earlier": step.args["run"], "requests": {}}
    own, work.KIND = work.KIND, CERTIFICATES  # the journal names who changed them, for a later undo
    try:
        yield from sign_and_renew(work, replace(cast(Step[Any], step), args=args))
    finally:
        work.KIND = own


def _in_kernel(row: str) -> str:
    """Describe a line of packet_path.sh that takes a change back."""
    words = row.partition(" ")[2].split("\x1f")
    if words[0] not in ("move-back", "insert-rule"):
        return f"run {' '.join(words)}"
    return f"put this rule back into the chain {words[3]} of {words[1]}: {' '.join(words[6:])}"


def _in_firewall(row: str) -> str:
    """Describe a line of firewall_close.sh."""
    words = row.rstrip("\x1f").split("\x1f")
    if words[0] == "nft":
        return f"delete the rule with the {words[-1]} from the nftables chain {' '.join(words[1:-1])}"
    return f"run {shlex.join(words)}"


def describe_changes(undo: Undo) -> list[str]:
    """Describe each change that the undo makes."""
    found = ["restore the earlier certificates of the control plane"] if undo.certificates else []
    found += [
        f"restore the object {path}" if change.before else f"delete the object {path}, which did not exist"
        for path, change in undo.objects
    ]
    found += [f"restore {path}" for path in undo.back] + [f"remove {path}, which did not exist" for path in undo.away]
    found += [f"{_SWITCHES.get(word, word)} {name}" for word, name in (each.split(" ", 1) for each in undo.switches)]
    found += [f"set {each.replace(' ', ' to ')}" for each in undo.settings]
    found += [f"change the host name to {undo.host_name}"] if undo.host_name else []
    found += [f"remove the address {each.replace(' ', ' from ')}" for each in undo.addresses]
    found += [f"unless the node has booted, {_in_kernel(each)}" for each in undo.kernel]
    found += [_OF_HOLDERS[removal].format(target=target, earlier=earlier) for removal, target, earlier in undo.holders]
    found += map(_in_firewall, undo.firewall)
    found += ["set the mode of {2} to {1}".format(*each.split("|", 2)) for each in undo.modes]
    return found + ([f"put the earlier etcd data of {', '.join(undo.etcd)} back"] if undo.etcd else [])


def kept(undo: Undo) -> tuple[str, ...]:
    """Describe each change of the run that is not undone, with the reason."""
    repairs = (f"not undone: {title_of(kind)}: {reason}" for kind, reason in undo.kept)
    return (
        *repairs,
        *(f"not undone: end {name}: an ended process cannot be brought back" for name in undo.ended),
        *(what for path, __ in undo.objects for end, what in _STAYS.items() if path.endswith(end)),
        *(
            f"not undone: start {name}: the cluster depends on it; to stop it: systemctl stop {name}"
            for name in undo.running
        ),
    )


def _node(work: Work) -> Node:
    """Return this host's facts. Raises StepRefused if the host is unreachable or excluded from changes."""
    node = work.store.node(work.host)
    if node is None or not node.reachable:
        raise StepRefused("unreachable", f"this node is unreachable: {node.why if node else 'it was not inspected'}")
    if reason := exclusion(node):
        raise StepRefused("excluded", f"this node is not changed: {reason}")
    return node
