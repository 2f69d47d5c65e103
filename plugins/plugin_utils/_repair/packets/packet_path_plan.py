"""Repair packet_path: when it is possible and what it would change."""

from __future__ import annotations

import shlex
from collections.abc import Iterator
from typing import Any, TypedDict

from ..._diagnose.common.node_gates import exclusion
from ..._diagnose.packets.kernel_hops import world_of
from ..._diagnose.packets.owners import PLUGIN, PROXY
from ..._diagnose.packets.path_repair import at_boot, by_hand, repair_paths
from ..._diagnose.packets.trip import LOST, NO_RULES, Lost
from ..._diagnose.paths.paths import broken_at
from ..._diagnose.workloads.pod_needs import has_network_pods
from ..._inspect.network.traces import Connection
from ..._inspect.packets.netfilter import without_counters
from ...model import Cluster, Finding, Node
from ..binding import hunks_of
from ..pod_counts import restarting
from ..registry import KINDS, Case, Planned, Refuse, StepKind, Undoing

__all__ = ["KernelChange", "PacketPathArgs"]

_CONSENT = "network.open_path"
_ASKING = ("pod", "node")  # the clients whose connections are test requests
_SCOPES = {PROXY: "proxy", PLUGIN: "network"}


class KernelChange(TypedDict):
    """A command for a host, and the command that takes it back."""

    host: str
    do: list[str]
    undo: list[str]


class PacketPathArgs(TypedDict):
    """The arguments of a step."""

    changes: list[KernelChange]
    # The arguments of a Replacer for each pod that has to write its rules or routes again.
    restarts: list[dict[str, Any]]
    # What proves the repair: the failed health tests, or else host, client and server of the failed connections.
    functions: list[str]
    connections: list[list[str]]
    diff: list[str]
    notes: list[str]
    # Those of the notes that say how long a change lasts.
    passing: list[str]


def _restartable(cluster: Cluster) -> tuple[str, ...]:
    return (PROXY, PLUGIN) if has_network_pods(cluster) else (PROXY,)


def _is_root(finding: Finding, node: Node, cluster: Cluster) -> bool:
    return not finding.cause


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[PacketPathArgs]:
    found = [each for code in (LOST, NO_RULES) for each in broken_at(cluster, node.name, code)]
    failed = [path.connection for path, __ in found]
    walked = (hop.remedy for __, hop in found if isinstance(hop.remedy, Connection))  # also those of a balancer
    path_repair = repair_paths(world_of(cluster), walked, _restartable(cluster))
    of_pods = (each for each in path_repair.left if each.owner in _restartable(cluster))
    owned = list(dict.fromkeys((each.owner, host) for each in of_pods for host in (each.host, *each.also_on)))
    if not path_repair.corrected and not owned:
        reasons: dict[tuple[str, str], str] = {}  # one rule may stop many connections
        for lost in path_repair.left:
            reasons.setdefault((lost.host, lost.culprit or lost.says), _why_not(lost))
        raise Refuse("; ".join(reasons.values()) or "the path was not followed")
    for host in (*(each.host for each in path_repair.corrected), *(host for __, host in owned)):
        other = cluster.node(host)
        if why := "--limit excludes it" if other.outside else exclusion(other):
            raise Refuse(f"the path is also broken on {host}, which is not changed: {why}")
    restarts = [_restart(cluster, *each) for each in owned]
    diff = [line for each in path_repair.corrected for line in _diff(each)]
    diff += [f"{host}: replace the pod of {owner}, which then writes its rules again" for owner, host in owned]
    notes = list(dict.fromkeys(line for each in path_repair.corrected for line in _notes(cluster, each)))
    title = f"let the cluster's packets pass on {node.name}"
    if _CONSENT not in cluster.allow:
        shown = (*diff, *notes)
        raise Refuse(f"this would {title}", _CONSENT, diff=shown, covers=hunks_of(map(without_counters, shown)))
    args = PacketPathArgs(
        changes=[
            {"host": at.host, "do": [*c.do], "undo": [*c.undo]} for at in path_repair.corrected for c in at.changes
        ],
        restarts=restarts,
        functions=sorted({each.function for each in failed if each.client in _ASKING}),
        connections=[[each.host, each.client, each.server] for each in failed if each.client not in _ASKING],
        diff=diff,
        notes=notes,
        passing=list(dict.fromkeys(_lasts(cluster, lost) for lost in path_repair.corrected)),
    )
    return Planned(title, args, _CONSENT)


def _why_not(lost: Lost) -> str:
    why = f"{lost.owner} manages this" if lost.owner else "no safe change is known"
    return f"{lost.says}; {why}" + (f". On {lost.host}: {by_hand(lost)}" if by_hand(lost) else "")


def _restart(cluster: Cluster, owner: str, host: str) -> dict[str, Any]:
    """Return the arguments that replace the owner's pod. Refuse as network_pod does, unless a new pod can be made."""
    args: dict[str, Any] = {**KINDS["network_pod"].plan(cluster.node(host), cluster, ()).args}
    return {**args, "plugin_host": host, "replaces": {**args["replaces"], "what": _SCOPES[owner]}}


def _diff(lost: Lost) -> Iterator[str]:
    yield f"{lost.host}: {lost.kind}"
    for each in lost.changes:
        if each.was:
            yield f"- {each.was}"
        is_removal = {"del", "delete-rule", "-D"} & set(each.do[:5])
        yield from (f"+ {line}" for line in each.now or ([shlex.join(each.do)] if not is_removal else []))


def _lasts(cluster: Cluster, lost: Lost) -> str:
    lasts = f"the change of the {lost.kind} on {lost.host} lasts until the next boot"
    if line := at_boot(world_of(cluster).kernels[lost.host], lost):
        return f"{lasts}, when the fault returns: correct {line}"
    return f"{lasts}; no file was found with that fault"


def _notes(cluster: Cluster, lost: Lost) -> Iterator[str]:
    yield _lasts(cluster, lost)
    if lost.stays:
        yield f"other packets, as from pods to the internet or to other ports of nodes, still meet: {lost.culprit}"


StepKind[PacketPathArgs](
    "packet_path",
    "host",
    95,
    _plan,
    answers=tuple(Case(code, when=_is_root, consent=_CONSENT, asks=_is_root) for code in (LOST, NO_RULES)),
    apply="packet_path_apply.py",
    counts=lambda cluster, args: [restarting(len(args["restarts"]))],
    alone=True,
    is_partial=True,
    undo=Undoing("if_named", "the node would lose the cluster's packets again"),
    doc="""Change the interface, route, sysctl or rule that loses the cluster's packets.

Changes each broken hop of the failed connections, in the running kernel only, and takes all back unless a connection
works then. A rule that only stops what the cluster needs is deleted. A wider one gets an exception, which skips that
rule and no other: the rule is moved into a chain of its own. Pods only get the port of a node that they need.

Nothing is changed that a network policy, firewalld, ufw or another component manages, or that a comment marks as
deliberate, and neither is the route of the SSH session.
If the rules of kube-proxy or the routes of the network plugin are wrong, its pod is replaced.

Needs the consent C(network.open_path).
""",
).register()
