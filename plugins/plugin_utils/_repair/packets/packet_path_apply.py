"""Make the changes in the kernels, and take them back unless they help."""

from __future__ import annotations

import zlib
from collections import Counter
from collections.abc import Iterator
from dataclasses import replace

from ansible.errors import AnsibleError

from ..._diagnose.network.failed import failed_connections
from ..._transport.waiting import wait
from ...model import Step
from ..pods.pod_replacement import Replacer
from ..step_report import Part
from ..trial import on_trial
from ..work import StepStopped, Work
from .packet_path_plan import KernelChange, PacketPathArgs

__all__ = ["apply", "rows"]

_SCRIPT = "packet_path.sh"
# Seconds: a pod may need 45 to forget the MAC address of a bridge, and a kubelet 40 to report.
_PATIENCE = 75


def apply(work: Work, step: Step[PacketPathArgs]) -> Iterator[Part]:
    """Change the kernels, replace the pods that own what is left, and prove the result."""
    args, made = step.args, list[tuple[str, str]]()

    def take_back() -> Iterator[Part]:
        while made:
            host, row = made.pop()
            yield work.outcome(work.pipe(_SCRIPT, {"make": "", "take_back": row}, at=host), step.title)

    def change() -> Iterator[Part]:
        for host, row, back in rows(work.store.run_id, args["changes"]):
            part = work.outcome(work.pipe(_SCRIPT, {"make": row, "take_back": ""}, at=host), step.title)
            made.extend([(host, back)] * part.changed)  # the step of another node may have made the change
            yield from take_back() if part.failed else ()
            yield part if host == work.host else replace(part, lines=tuple(f"{host}: {line}" for line in part.lines))
        for each in args["restarts"]:
            yield from Replacer(work, each, each["master"]).replace_all(each["replaces"])

    try:
        if not args["connections"]:
            yield from on_trial(work, args["functions"], change, take_back, _PATIENCE)
        else:
            yield from change()
            if problem := wait(_PATIENCE, lambda: _still_failing(work, args["connections"])):
                yield from take_back()
                yield Part(failed=f"the change was taken back, because {problem}")
    except (AnsibleError, StepStopped):
        yield from take_back()
        raise
    if made:
        yield Part(lines=tuple(args["notes"]), diff=tuple(args["diff"]))


def rows(run: str, changes: list[KernelChange]) -> Iterator[tuple[str, str, str]]:
    """Yield for each change its host, the script's line that makes it, and the line that takes it back."""
    seen = Counter[tuple[str, str]]()
    for each in changes:
        do, undo = "\x1f".join(each["do"]), "\x1f".join(each["undo"])
        seen[each["host"], undo] += 1  # a chain may have the same rule twice
        name = f"{run}-{zlib.crc32(undo.encode()):08x}-{seen[each['host'], undo]}"
        yield each["host"], f"{name} {do}\t{undo}", f"{name} {undo}"


def _still_failing(work: Work, connections: list[list[str]]) -> str:
    """Inspect the cluster again. Return "" if one of the connections no longer fails."""
    cluster = work.cluster_now()
    failing = [[each.host, each.client, each.server] for each in failed_connections(cluster)]
    if any(each not in failing and cluster.node(each[0]).reachable for each in connections):
        return ""
    return "the connection from {1} on {0} to {2} still fails".format(*connections[0])
