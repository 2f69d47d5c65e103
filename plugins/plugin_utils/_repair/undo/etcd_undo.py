"""Undoes a restore of etcd: the data that each control plane node had before comes back, on all of them together."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from ansible.errors import AnsibleError

from ..._diagnose.common.node_gates import exclusion
from ...model import Cluster, Node
from ..clients.etcd_args import MEMBER_SCRIPTS, api_args, own_args
from ..clients.etcd_client import did
from ..etcd.restore.after_restore import RESTART_CLIENTS
from ..step_report import StepResult
from ..work import StepRefused, Work

__all__ = ["apply", "find", "restored_by", "would_lose"]

_UNDO = "etcd_undo.sh"
_OWN = 2  # changes: the value that proves the new member, and its removal


def restored_by(run: str, cluster: Cluster) -> Node | None:
    """Return the host whose current etcd data was restored by that run, or None."""
    made = (n for n in cluster.etcd_hosts if n.etcd is not None and n.etcd.restored.partition(" ")[0] == run)
    return next(made, None)


def would_lose(node: Node, revision: int) -> str:
    """Describe the writes that undoing the restore would lose, or return "".

    The restore ended at `revision`, which is 0 if unknown.

    Nobody can tell a user's change from those that a cluster makes all the time: a deleted object leaves no key.
    """
    status = node.etcd.status if node.etcd is not None else None
    if status is None or not revision:
        return "it is unknown what was written to etcd since"
    if status.revision - revision <= _OWN:
        return ""
    return f"all later changes would be lost: etcd was at revision {revision} then, and is at {status.revision} now"


def find(work: Work, run: str, cluster: Cluster) -> dict[str, str]:
    """Map each etcd host to its member's state before that run. The host with the restored data comes last.

    Raises StepRefused unless the earlier data of all of them is there. Changes nothing.
    """
    first = restored_by(run, cluster)
    if away := [n.name for n in cluster.control_plane if not n.reachable or n.etcd is None]:
        raise StepRefused(
            "unreachable", f"the earlier etcd data must return on all nodes: {', '.join(away)} is missing"
        )
    nodes = [n for n in cluster.etcd_hosts if n.etcd is not None and n.etcd.here]
    found: dict[str, str] = {}
    for node in sorted(nodes, key=lambda n: n is first):
        if reason := exclusion(node):
            raise StepRefused("excluded", f"{node.name} is not changed: {reason}")
        answer = work.pipe(_UNDO, {**own_args(node), **api_args(node), "do": "find", "id": run}, 60, at=node.name)
        if part := work.outcome(answer, f"find the earlier etcd data of {node.name}").failed:
            raise StepRefused("unknown", part)
        if node is not first and node.etcd and node.etcd.status and answer.values.get("at") == _place(node):
            raise StepRefused("replaced", f"it is unknown where the earlier etcd data of {node.name} is")
        found[node.name] = answer.values.get("judged", "").strip()
    return found


def apply(work: Work, run: str, cluster: Cluster) -> Iterator[StepResult]:
    """Hold all members, put their earlier data back, and release those whose data was not lost before the run.

    The restored data goes last: until then, the other members count as left behind by it (see etcd_membership), and the
    undo can be repeated. If a hold fails, the holds made so far are released.
    """
    judged = find(work, run, cluster)
    first = list(judged)[-1]
    note = f"restoring {run} etcd is to be restored from the data on {first}"
    args = {node.name: {**own_args(node), **api_args(node), "id": run} for node in map(cluster.node, judged)}
    held: list[str] = []
    try:
        for name in judged:
            if (facts := cluster.node(name).etcd) is not None and not facts.manifest_held:
                held.append(name)
            hold = {**args[name], "do": "hold", "why": "" if name == first else note}
            yield work.outcome(work.pipe(MEMBER_SCRIPTS, hold, at=name), f"keep etcd on {name} from starting")
        held.clear()
    finally:  # a failed part ends the step at its yield
        for name in held:
            with suppress(AnsibleError):  # the next run releases it
                work.pipe(MEMBER_SCRIPTS, {**args[name], "do": "release"}, at=name)
    for name in judged:
        answer = work.pipe(_UNDO, {**args[name], "do": "return"}, at=name)
        yield work.outcome(answer, f"put the earlier etcd data of {name} back")
    lost = [name for name, state in judged.items() if state and not state.startswith("restoring ")]
    for name in judged:
        if name not in lost:
            answer = work.pipe(MEMBER_SCRIPTS, {**args[name], "do": "release"}, at=name)
            yield work.outcome(answer, f"let etcd on {name} start again")
    yield did(False, RESTART_CLIENTS)
    if lost:
        yield did(False, f"etcd on {', '.join(lost)} is kept from starting: its data was lost before the run, too")
    if others := [n.name for n in cluster.masters if n.name not in judged and n.apiserver is not None]:
        yield did(False, f"restart kube-apiserver on {', '.join(others)}, which may wait for changes that are lost")


def _place(node: Node) -> str:
    """Return the path of etcd's member directory on the node, or ""."""
    return f"{node.etcd.data_dir}/member" if node.etcd else ""
