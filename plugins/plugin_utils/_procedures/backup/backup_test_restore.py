"""Prove a backup: start etcd and each master's API server from the archive alone, and list every kind."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ansible.errors import AnsibleError

from ..._backup.archive import Contents
from ..._backup.commands import Command, command_of, start_problems
from ..._backup.isolated_server import encryption_of, new_login, server_args
from ..._backup.pems import pair_problems
from ..._diagnose.nodes.backup_lacks import lacks_of, stored_elsewhere
from ..._inspect.backup import Machine, Proof
from ..._inspect.etcd.etcd_gateway import coded
from ..._repair.primitives.put_file.node_files import agreed, transfer
from ..._repair.transfer.archived import WORK
from ..._repair.work import StepRefused, Work
from ...model import Cluster, Node
from .backup_listing import Ask, Listed, RestoreTestFailed, list_all

__all__ = ["Stage", "file_problems", "proof_of", "runs_apiserver", "stage_for"]

_SCRIPT = "backup_test_restore.sh"
_API = "kube-apiserver"
_NAMED = 3  # kinds whose failure is quoted
# Resource -> its place in etcd. Pods and events are left out of "own": they come and go.
_OWN = {
    **{name: name for name in ("deployments", "statefulsets", "daemonsets", "cronjobs", "configmaps", "secrets")},
    "persistentvolumeclaims": "persistentvolumeclaims",
    "services": "services/specs",
}
_COUNTED = {
    **_OWN,
    "namespaces": "namespaces",
    "nodes": "minions",
    "persistentvolumes": "persistentvolumes",
    "pods": "pods",
}
_UID = re.compile(rb"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


@dataclass(frozen=True)
class Stage:
    """The hosts that a test restore needs."""

    # Its running etcd lends its programs.
    member: str
    # Its running API server lends its program; empty if none runs.
    master: str

    @property
    def host(self) -> str:
        """Return where the test restore runs. The keys of an API server never go to a machine that only runs etcd."""
        return self.master or self.member


def runs_apiserver(node: Node) -> bool:
    """Return whether the node has a running API server, and may be used."""
    return node.apiserver is not None and bool(node.apiserver.started) and not node.outside


def stage_for(cluster: Cluster, member: Node) -> Stage:
    """Choose the master for a test restore: if possible the member's machine, which saves copying the snapshot."""
    return Stage(member.name, next((node.name for node in (member, *cluster.masters) if runs_apiserver(node)), ""))


def file_problems(machines: Sequence[Machine], contents: Contents) -> list[str]:
    """Return what is wrong with a backup as far as its files show it, without a test restore."""
    starts = (problem for problems in start_problems(machines, contents).values() for problem in problems)
    return [*starts, *pair_problems(machines, contents)[0], *stored_elsewhere(machines)]


def proof_of(
    work: Work, stage: Stage, file: str, machines: Sequence[Machine], contents: Contents, prefix: str
) -> Proof:
    """Try out a backup. `file` is its snapshot in a kept place of stage.host, and `prefix` is etcd's key prefix."""
    problems = file_problems(machines, contents)
    limits = (*pair_problems(machines, contents)[1], *lacks_of(machines))
    proof, place = Proof(limits=tuple(limit for limit in limits if limit not in problems)), file.rpartition("/")[0]
    try:
        proof = _with_etcd(proof, work, stage, file, f"/{prefix.strip('/')}/")
        if not stage.master:
            raise RestoreTestFailed("no API server runs whose program it could use: repair the cluster")
        tried = list(_servers(work, stage.host, place, _commands(machines, contents), proof))
        problems += [problem for __, failures in tried for problem in failures]
        if not tried and not problems:
            raise RestoreTestFailed(f"the backup has no manifest or unit of {_API}")
        proof = replace(proof, kinds=max((kinds for kinds, __ in tried), default=0))
    except (AnsibleError, StepRefused, RestoreTestFailed) as error:
        problems.append(f"the test restore on {stage.host} has failed: {error}")
    with suppress(AnsibleError):  # the node ends the test restore with the place
        work.pipe(WORK, {"do": "stop", "place": place, "all": True}, at=stage.host)
    return replace(proof, problems=tuple(problems))


def _run(work: Work, host: str, common: dict[str, object], args: dict[str, object]) -> dict[str, str]:
    """Run a part of the test restore on the host, and return its values. Raise RestoreTestFailed."""
    answer = work.pipe(_SCRIPT, {**common, **args}, 1800, at=host)
    if not answer.done or answer.late:
        raise RestoreTestFailed(answer.late or answer.why)
    return answer.values


def _count_request(start: str) -> dict[str, Any]:
    """Return an etcd range request that counts the keys with this prefix."""
    return {"key": coded(start), "range_end": coded(start[:-1] + chr(ord(start[-1]) + 1)), "count_only": True}


def _with_etcd(proof: Proof, work: Work, stage: Stage, file: str, root: str) -> Proof:
    """Start the test restore's etcd. Add its revision, cluster UID and object counts to the proof."""
    place = file.rpartition("/")[0]
    for host in dict.fromkeys((stage.member, stage.host)):
        _run(work, host, {"place": place}, {"do": "begin"})
    lent = _run(work, stage.member, {"place": place}, {"do": "programs"})
    for name in lent["programs"].split() if stage.member != stage.host else ():
        path = f"{place}/trial/bin/{name}"
        transfer(work, agreed(work, path, [stage.member]), path, stage.host)
    asked = {
        "system": {"key": coded(f"{root}namespaces/kube-system")},
        "all": _count_request(root),
        **{name: _count_request(f"{root}{key}/") for name, key in _COUNTED.items()},
        **{f"system {name}": _count_request(f"{root}{key}/kube-") for name, key in _OWN.items()},
    }
    body = json.dumps({"success": [{"request_range": request} for request in asked.values()]})
    said = _run(work, stage.host, {"place": place}, {"do": "etcd", "file": file, "arch": lent["arch"], "body": body})
    try:
        reply = json.loads(said["reply"])
        answers = dict(zip(asked, (response["response_range"] for response in reply["responses"]), strict=True))
    except (KeyError, ValueError):
        raise RestoreTestFailed("the objects of the snapshot could not be counted") from None
    counts = {name: int(answer.get("count") or 0) for name, answer in answers.items()}
    if not counts["system"]:
        raise RestoreTestFailed("the snapshot has no namespace kube-system")
    uid = _UID.search(base64.b64decode(answers["system"]["kvs"][0].get("value") or ""))  # none if all is encrypted
    return replace(
        proof,
        revision=int(reply["header"]["revision"]),
        uid=uid[0].decode() if uid else "",
        keys=counts["all"],
        objects={name: counts[name] for name in _COUNTED},
        own=sum(counts[name] - counts[f"system {name}"] for name in _OWN),
    )


def _commands(machines: Sequence[Machine], contents: Contents) -> list[Command]:
    """Return the commands of the saved API servers, except for those whose files already show that they must fail."""
    failing = start_problems(machines, contents)
    fit = (machine for machine in machines if (machine.name, _API) not in failing)
    return [command for machine in fit if (command := command_of(machine, contents[machine.name], _API))]


def _servers(
    work: Work, host: str, place: str, commands: Collection[Command], proof: Proof
) -> Iterator[tuple[int, list[str]]]:
    """Start one API server after the other, and yield how many kinds each has listed, and its problems.

    Servers with the same encryption configuration read the same, so only the first of them lists.
    """
    login, listed_with = new_login(), set()
    ask: Ask = partial(_run, work, host, {"place": place, "token": login.token})
    for command in commands:
        who = f"the API server of {command.machine.name}"
        work.pipe(WORK, {"do": "stop", "place": place}, at=host)
        try:
            ask({"do": "api", **server_args(command, login)})
            if (encryption := encryption_of(command)) not in listed_with:
                kinds = list_all(ask)
                listed_with.add(encryption)
                yield len(kinds), [f"{who} {failure}" for failure in _failures(kinds, proof)]
        except RestoreTestFailed as error:
            yield 0, [f"the test of {who} on {host} has failed: {error}"]


def _failures(kinds: dict[str, Listed], proof: Proof) -> list[str]:
    """Say which kinds could not be listed, and which have fewer objects than etcd has counted."""
    failed = [f"cannot list the {name}: {listed.why}" for name, listed in kinds.items() if listed.why]
    if failed:
        more = [f"cannot list {len(failed) - _NAMED} more kinds"] if len(failed) > _NAMED else []
        return [*failed[:_NAMED], *more]
    places = {name: next((kinds[key] for key in _names(name) if key in kinds), Listed(0, "")) for name in _COUNTED}
    return [
        f"lists only {listed.count} of the {proof.objects[name]} {name}"
        for name, listed in places.items()
        if listed.count < proof.objects[name]
    ]


def _names(resource: str) -> tuple[str, ...]:
    """Return the names that a counted resource may have in discovery."""
    return resource, f"{resource}.apps", f"{resource}.batch"
