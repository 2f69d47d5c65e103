"""Make workloads of the pods that belong to no Deployment, StatefulSet, DaemonSet or Job, by their controllers."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from ..shutdown import Ran
from . import objects, tables
from .applications import Pod
from .asking import EXAMINED, Api, Query
from .controllers import with_state
from .lookup import Key, chains, look_up
from .tables import Owner, Row

__all__ = ["created_by_hand", "of_replica_sets", "other_workloads", "unexplained", "without_replaced"]

_HASH = re.compile("[^aeiouy]{1,10}")  # of a Deployment's template: Kubernetes leaves out the vowels
_PREFIX, _SUFFIX = 58, 5  # the most characters of a generated name before its random end, and those of that end
_OWN_EXITS = ("Error", "OOMKilled")  # the status of a pod whose program has ended by itself
_CLOCKS = 10  # seconds by which the clocks of a node and of the API server may differ


def unexplained(pods: Sequence[Row], built_in: Sequence[Row]) -> set[str]:
    """Return the names of the pods that may have another controller than these workloads. No row has metadata.

    A built-in workload gives its name to its pods. One that runs does not explain a pod that fails.
    """
    every = {(row.kind == "Deployment", row.name) for row in built_in}
    short = {(row.kind == "Deployment", row.name) for row in built_in if row.ready < row.wanted}
    for names in (every, short):
        names |= {(is_deployment, name[:_PREFIX]) for is_deployment, name in names}

    def is_explained(pod: Row) -> bool:
        known = every if pod.ready or pod.has_ended else short
        if len(pod.name) == _PREFIX + _SUFFIX:  # the cut is within the workload's name, or within the hash
            cut = pod.name[:_PREFIX]
            if not known.isdisjoint(((False, cut), (True, cut), (True, cut.rpartition("-")[0]))):
                return True
        prefix = pod.name.rpartition("-")[0]
        deployment, __, template = prefix.rpartition("-")
        return (False, prefix) in known or ((True, deployment) in known and bool(_HASH.fullmatch(template)))

    return {pod.name for pod in pods if not is_explained(pod)}


def other_workloads(
    api: Api, pods: Sequence[Row], sets: Sequence[Row], asked: Collection[Key], query: Query
) -> list[Row]:
    """Return a row for each bare pod and each controller, with the pods that count for it.

    sets: the ReplicaSets that have no Deployment. asked: the controllers whose own objects are to be read.
    """
    by_owner: dict[Key, list[Row]] = {}
    for pod in pods:
        if pod.owner is not None:
            by_owner.setdefault((pod.space, pod.owner), []).append(pod)
    of_sets = list(of_replica_sets(sets, by_owner))
    for one in sets:
        by_owner.pop((one.space, _as_owner(one)), None)
    recorded = _recorded(api, by_owner.keys(), query.ran)
    owners = _of_owners(api, {**dict.fromkeys(recorded, ()), **by_owner}, recorded, asked, query)
    bare = [replace(pod, members=(pod,), born=pod.created) for pod in pods if pod.owner is None]
    return [*bare, *of_sets, *owners]


def _as_owner(replica_set: Row) -> Owner:
    return Owner("apps/v1", "ReplicaSet", replica_set.name)


def of_replica_sets(sets: Sequence[Row], by_owner: Mapping[Key, list[Row]]) -> Iterator[Row]:
    """Yield a row for the controller of the ReplicaSets, or for a ReplicaSet that has none."""
    families: dict[Key, list[Row]] = {}
    for one in sorted(sets, key=lambda row: row.created):
        families.setdefault((one.space, one.owner or _as_owner(one)), []).append(one)
    for (space, owner), family in families.items():
        active = [one for one in family if one.wanted] or family
        yield Row(
            owner.kind,
            owner.name,
            ready=sum(one.ready for one in active),
            wanted=sum(one.wanted for one in active),
            space=space,
            uid=active[-1].uid,  # the events about missing pods are those of the ReplicaSet
            owner=owner,
            members=tuple(pod for one in family for pod in by_owner.get((space, _as_owner(one)), ())),
            revisions=tuple(active),
        )


def _recorded(api: Api, known: Collection[Key], ran: Collection[Ran]) -> dict[Key, int]:
    """Map each controller that ran until the shutdown to its number of pods then, unless it is known to be deleted."""
    versions = {(space, owner.kind, owner.name): owner.api_version for space, owner in known}  # may be newer
    recorded = {}
    for one in (one for one in ran if one.kind != "Pod"):
        space, __, name = one.name.partition("/")
        version = versions.get((space, one.kind, name), one.api_version)
        recorded[space, Owner(version, one.kind, name)] = one.ready
    found = look_up(api, [key for key in recorded if key not in known])
    deleted = {key for key, state in found.items() if state is None}
    return {key: count for key, count in recorded.items() if key not in deleted}


def _of_owners(
    api: Api,
    by_owner: Mapping[Key, Sequence[Row]],
    recorded: Mapping[Key, int],
    asked: Collection[Key],
    query: Query,
) -> Iterator[Row]:
    """Yield a row for each controller. It wants the pods that it has made, and those that it says are missing."""
    lacking = [key for key, count in recorded.items() if len(by_owner[key]) < count]
    states = look_up(api, [*asked, *lacking])
    idle = {key for key, pods in by_owner.items() if all(map(_is_over, pods))}
    completed = _completed(api, {space for space, __ in idle})
    ended = [pod for pods in by_owner.values() for pod in pods if _is_over(pod)]
    ended.sort(key=lambda pod: (pod.status in _OWN_EXITS, -pod.created))
    wholes = api.wholes(map(tables.path_of, ended[:EXAMINED]))
    read = {pod.uid: objects.pod_of(pod, whole) for pod in ended for whole in wholes.get(tables.path_of(pod), ())}
    surplus = {pod.uid for pod in ended[EXAMINED:] if pod.status in _OWN_EXITS}  # a pile of failed tasks
    for key, pods in by_owner.items():
        space, owner = key
        done = completed.get(key, [])
        members = without_replaced([pod for pod in pods if pod.uid not in surplus], done, read)
        if key in recorded and not members and done:  # the checks tell whether the shutdown has ended this task
            members = [max(done, key=lambda pod: pod.created)]
        has_tasks = bool(done) or any(read[pod.uid].restart_policy != "Always" for pod in pods if pod.uid in read)
        ready = sum(pod.ready for pod in members)
        row = Row(owner.kind, owner.name, ready, len(members), space, owner=owner, members=tuple(members))
        yield row if has_tasks else with_state(row, states.get(key), recorded.get(key, 0), query)


def _is_over(pod: Row) -> bool:
    return pod.has_ended or pod.status == "Terminating"


def _completed(api: Api, spaces: Collection[str]) -> dict[tuple[str, Owner | None], list[Row]]:
    """Map each controller in these namespaces to its tasks that have succeeded."""
    by_owner: dict[tuple[str, Owner | None], list[Row]] = {}
    for rows in api.rows([("Pod", tables.completed_in(space)) for space in sorted(spaces)]):
        for pod in rows:
            by_owner.setdefault((pod.space, pod.owner), []).append(pod)
    return by_owner


def without_replaced(pods: Sequence[Row], done: Sequence[Row], read: Mapping[str, Pod]) -> list[Row]:
    """Leave out the pods of one controller that are over and have a successor.

    A server needs a successor of its own, made after its end: a newer pod may be just another instance.
    A task is dealt with if its controller has any other pod at work, or has made a newer one.
    """
    is_at_work = not all(map(_is_over, pods))
    free, kept = sorted(pods, key=lambda pod: pod.created), []
    for pod in list(free):
        whole = read.get(pod.uid)
        if not _is_over(pod):
            kept.append(pod)
        elif whole is not None and whole.restart_policy != "Always":
            if not is_at_work and all(other.created <= pod.created for other in (*pods, *done)):
                kept.append(pod)
        else:
            end = max(pod.created + 1, whole.unready_since - _CLOCKS if whole and pod.has_ended else 0)
            successor = next((other for other in free if other.created >= end), None)
            if successor is None:
                kept.append(pod)
            else:
                free.remove(successor)
    return kept


def created_by_hand(api: Api, rows: Sequence[Row]) -> dict[str, int]:
    """Map the object of each of these controllers to when the topmost controller above it was created, if known.

    The creation of an object that has a controller proves nothing: that controller may have made it again.
    """
    asked = {row.object: (row.space, row.owner) for row in rows if row.owner is not None}
    above = chains(api, set(asked.values()))
    states = look_up(api, [chain[-1] for chain in above.values()])
    topmost = {name: states.get(above[key][-1]) for name, key in asked.items()}
    return {name: state.time("created") for name, state in topmost.items() if state and state.owner is None}
