"""Reads what an API server adds to the surveys of a shutdown: the nodes, the workloads, and facts about the pods."""

from __future__ import annotations

import json
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from urllib.parse import parse_qs

from ansible.errors import AnsibleError

from ..._actions.step_base import StepBase
from ..._inspect.applications.owners import of_replica_sets
from ..._inspect.applications.tables import LOOSE_SETS, named, rows_of
from ..._inspect.lists import Listed, read_lists, why_unread
from ..._inspect.pods.roles import primaries_among
from ..._inspect.shutdown import Ran
from ..._repair.clients.api_access import asking_args
from .survey import inspected

__all__ = ["Member", "PodFacts", "Roll", "pod_facts_in", "rolls_of", "running_in"]

_LIMIT = 30  # seconds
_KINDS = ("Deployment", "StatefulSet", "DaemonSet")


@dataclass(frozen=True)
class Member:
    """A Node object that is Ready."""

    name: str
    address: str


@dataclass(frozen=True)
class PodFacts:
    """What only an API server knows about the pods. A missing entry means that it is not known."""

    # UID -> the controller as KIND/NAME; "" if the pod has none.
    controllers: dict[str, str] = field(default_factory=dict)
    # UID -> the names of the native sidecars, in the order of their start.
    sidecars: dict[str, tuple[str, ...]] = field(default_factory=dict)
    # The address of a pod or a Service -> the UIDs of the pods that answer there.
    behind: dict[str, tuple[str, ...]] = field(default_factory=dict)
    # UID -> the apiVersion of the controller.
    api_versions: dict[str, str] = field(default_factory=dict)
    # The UIDs of the pods with a claim that a label calls the primary.
    primaries: set[str] = field(default_factory=set)


@dataclass(frozen=True)
class Roll:
    """What an API server has said."""

    nodes: tuple[Member, ...]
    workloads: tuple[Ran, ...] | None
    pods: PodFacts | None = None


def rolls_of(work: StepBase, master: str) -> Iterator[Roll]:
    """Ask a master's own API server, or raise AnsibleError. Yield a roll without the pods first, as they take long."""
    node = inspected(work, master, ("pki", "apiserver"))
    if node.apiserver is None or not node.apiserver.serves:
        raise AnsibleError("its API server does not answer")
    paths = ["/api/v1/nodes", *(path for kind in _KINDS for path in named(kind, None)), LOOSE_SETS]
    args = {**asking_args(node), "do": "lists", "confs": node.layout.admin_confs, "paths": paths}
    answer = work.pipe("pod_reads.sh", args, _LIMIT, master)
    nodes, *tables = read_lists("\n".join(answer.rest), len(paths))
    if nodes.why:
        raise AnsibleError(nodes.why)
    cells = [json.loads(line)["cells"] for line in nodes.lines if line.startswith("{")]
    members = tuple(Member(row[0], row[5]) for row in cells if row[1].startswith("Ready"))
    roll = Roll(members, None if why_unread(tables) else running_in(tables))
    yield roll
    answer = work.pipe("shutdown_roll.sh", {**asking_args(node), "conf": answer.values["conf"]}, _LIMIT, master)
    yield replace(roll, pods=pod_facts_in("\n".join(answer.rest)))


def running_in(tables: Sequence[Listed]) -> tuple[Ran, ...]:
    """Return the workloads with a ready pod in the tables of the built-in kinds and of the other ReplicaSets."""
    *of_kinds, sets = (list(rows_of(kind, table)) for kind, table in zip((*_KINDS, "ReplicaSet"), tables, strict=False))
    rows = (*(row for rows in of_kinds for row in rows), *of_replica_sets(sets, {}))
    return tuple(Ran(row.kind, row.full_name, row.ready, row.wanted) for row in rows if row.ready)


def pod_facts_in(text: str) -> PodFacts | None:
    """Parse the output of shutdown_roll.sh. Return None if the pods were not listed."""
    pods, services, endpoints = read_lists(text, 3)[:3]
    if pods.why:
        return None
    facts = PodFacts()
    servers = {}
    for pod in _rows(pods):
        uid = pod["uid"][0]
        facts.controllers[uid] = "/".join((*pod.get("kind", ()), *pod.get("controller", ())))
        if "api_version" in pod:
            facts.api_versions[uid] = pod["api_version"][0]
        if "sidecar" in pod:
            facts.sidecars[uid] = tuple(pod["sidecar"])
        if "claim" in pod:
            servers["/".join((*pod["namespace"], *pod["name"]))] = pod
        if "host_network" not in pod:
            for address in pod.get("address", ()):  # a pod that has ended keeps its address
                facts.behind[address] = (*facts.behind.get(address, ()), uid)
    labelled = primaries_among({name: pod.get("label", ()) for name, pod in servers.items()})
    facts.primaries.update(servers[name]["uid"][0] for name in labelled)
    backends = {(*row["namespace"], *row["name"]): row.get("uid", ()) for row in _rows(endpoints)}
    for service in _rows(services):
        uids = backends.get((*service["namespace"], *service["name"]), ())
        for address in set(service.get("address", ())) - {"None"}:  # Services may share a balancer's address
            facts.behind[address] = (*facts.behind.get(address, ()), *uids)
    return facts


def _rows(listed: Listed) -> Iterator[dict[str, list[str]]]:
    return (parse_qs(line.removeprefix("row ")) for line in listed.lines if line.startswith("row "))
