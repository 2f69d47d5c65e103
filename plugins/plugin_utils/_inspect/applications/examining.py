"""Examine the workloads that may not run: count their pods again, and read those that are not ready."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from ..addons.addon_facts import ApiObject
from . import objects, tables
from .applications import Container, Pod, Workload
from .asking import EXAMINED, Api, Objects, Query
from .owners import created_by_hand, without_replaced
from .tables import Row

__all__ = ["counted", "examined", "is_ready", "pod_facts"]

_PODS = 4  # of one workload
_BACK_OFF = 9  # seconds between two runs from which on the kubelet has seen a second failure in a row
_PROBATION = 600  # seconds of a run after which the kubelet forgets the earlier ones


def counted(row: Row) -> Workload:
    """Return the workload with only the numbers of its row."""
    return Workload(row.kind, row.full_name, row.ready, row.wanted, has_stopped=row.has_stopped)


def is_ready(pod: Row, query: Query) -> bool:
    """Tell whether the pod is ready. The status of a pod on a silent node is the last that its kubelet has written."""
    return bool(pod.ready) and pod.node not in query.silent and pod.full_name not in query.restarted


def pod_facts(row: Row, whole: ApiObject, query: Query) -> Pod:
    """Return the facts of a pod, in which a container on probation is not ready."""

    def judged(container: Container) -> Container:
        ending, since = container.ending, query.restarted.get(row.full_name, query.now)
        if ending is None or ending.began < since or container.running_since - ending.ended < _BACK_OFF:
            return container
        if ending.is_orderly and row.owner is not None and not row.workload:  # as an operator demotes a primary
            return container
        # The outage may have ended that run, and have delayed the next start without any back-off.
        if ending.has_lasted and ending.began < query.api_started < container.running_since:
            return container
        is_young = query.now - container.running_since <= ending.ended - ending.began + 5 <= _PROBATION
        return replace(container, is_ready=False, is_on_probation=True) if is_young else container

    pod = objects.pod_of(row, whole)
    return replace(pod, containers=tuple(map(judged, pod.containers)))


def examined(api: Api, rows: Sequence[Row], query: Query) -> dict[str, Workload]:
    """Map the object of each row to its workload, with what the API says about the pods that are not ready."""
    rows = _without_pinned(api, _with_members(api, rows), query)
    workloads = {row.object: _recounted(row, query) for row in rows}
    short = _with_revisions(api, [row for row in rows if not workloads[row.object].runs])
    chosen = {row.object: _chosen(row.members, query) for row in short}
    built_in = [row for row in short if row.is_built_in]
    wholes = api.wholes(map(tables.path_of, (*built_in, *(pod for pods in chosen.values() for pod in pods))))
    born = created_by_hand(api, short)
    for row in short:
        dated = replace(row, born=born.get(row.object, row.born))
        workloads[row.object] = _detailed(workloads[row.object], dated, chosen[row.object], wholes, query)
    return workloads | _with_events(api, [(row.uid, workloads[row.object]) for row in short])


def _with_members(api: Api, rows: Sequence[Row]) -> list[Row]:
    """Give each built-in workload its pods."""
    built_in = [row for row in rows if row.is_built_in]
    listed = api.rows([("Pod", tables.pods_of(row)) for row in built_in])
    filled = [
        replace(row, members=tuple(pod for pod in pods if pod.workload == row.object))
        for row, pods in zip(built_in, listed, strict=True)
    ]
    return [*filled, *(row for row in rows if not row.is_built_in)]


def _with_revisions(api: Api, rows: Sequence[Row]) -> list[Row]:
    """Give each workload the revisions of its template, if it keeps any. Unread revisions prove no change."""
    keepers = (row for row in rows if row.is_built_in or any(pod.revision for pod in row.members))
    paths = {row.object: tables.revisions_of(row) for row in keepers if not row.revisions}
    found = api.readable_rows([("", path) for path in paths.values()])

    def filled(row: Row) -> Row:
        listed = found.get(paths[row.object], ())
        return replace(row, revisions=tuple(one for one in listed if one.is_owned_by(row)))

    return [filled(row) if row.object in paths else row for row in rows]


def _without_pinned(api: Api, rows: Sequence[Row], query: Query) -> list[Row]:
    """Leave out the pods that can only run on nodes that are off on purpose. Their workloads do not want them."""
    off = set(query.expected_down)
    if not off:
        return list(rows)
    placed = [pod for row in rows if row.kind != "DaemonSet" for pod in row.members if pod.node in ("", *off)]
    wholes = api.wholes(map(tables.path_of, placed[:EXAMINED]))

    def is_pinned(pod: Row) -> bool:
        return any(objects.is_pinned_to(whole, off) for whole in wholes.get(tables.path_of(pod), ()))

    def without_expected_down(row: Row) -> Row:
        if row.kind == "DaemonSet":
            left = tuple(pod for pod in row.members if pod.node not in off)
            absent = len(off)  # the pod for such a node may be gone
        else:
            left = tuple(pod for pod in row.members if not is_pinned(pod))
            absent = len(row.members) - len(left)
        wanted = max(row.wanted - absent, min(row.wanted, len(left)))
        return replace(row, members=left, wanted=wanted)

    return list(map(without_expected_down, rows))


def _recounted(row: Row, query: Query) -> Workload:
    """Count the ready pods."""
    ready_on: dict[str, tuple[str, ...]] = {}
    for pod in (pod for pod in row.members if is_ready(pod, query)):
        ready_on[pod.revision] = (*ready_on.get(pod.revision, ()), pod.node)
    return replace(
        counted(row),
        ready=min(row.ready, sum(map(len, ready_on.values()))),
        unready_on=tuple(pod.node for pod in row.members if not is_ready(pod, query) and not pod.has_ended),
        ready_on={revision: tuple(dict.fromkeys(nodes))[:_PODS] for revision, nodes in ready_on.items()},
    )


def _chosen(pods: Sequence[Row], query: Query) -> list[Row]:
    """Choose the pods to read, from different nodes and templates if possible.

    A pod that has ended only counts if no other is unready. If all look ready, their conditions may say otherwise.
    """
    unready = [pod for pod in pods if not is_ready(pod, query)]
    live = [pod for pod in pods if not pod.has_ended]
    ended = sorted((pod for pod in unready if pod.has_ended), key=lambda pod: -pod.created)
    candidates = [pod for pod in unready if not pod.has_ended] or [*ended[:_PODS], *live]
    seen: Counter[tuple[str, str]] = Counter()
    ranked = []
    for pod in candidates:
        rank = (is_ready(pod, query), seen[pod.node, pod.revision], pod.status == "Terminating", pod.name)
        ranked.append((rank, pod))
        seen[pod.node, pod.revision] += 1
    return [pod for __, pod in sorted(ranked, key=lambda entry: entry[0])[:_PODS]]


def _detailed(workload: Workload, row: Row, chosen: Sequence[Row], wholes: Objects, query: Query) -> Workload:
    """Add what the whole objects say. A workload that was deleted meanwhile wants no pod."""
    paths = [tables.path_of(each) for each in ((row, *chosen) if row.is_built_in else chosen)]
    if any(path not in wholes for path in paths):
        return workload
    found = wholes[paths[0]] if row.is_built_in else ({},)
    has_vanished = bool(paths) and not row.revisions and not any(wholes[path] for path in paths)
    if not found or has_vanished:
        return replace(workload, wanted=0)
    whole, nodes = found[0], set(workload.unready_on)
    pods = [
        replace(pod_facts(pod, read, query), changed=_changed(whole, filter(pod.is_made_from, row.revisions)))
        for pod in chosen
        for read in wholes[tables.path_of(pod)]
    ]
    is_deployment = row.is_built_in and row.kind == "Deployment"
    if any(pod.owner.startswith("ReplicaSet/") for pod in pods):
        pods = _not_replaced(pods, row)
    is_stateful = row.is_built_in and row.kind == "StatefulSet"
    held_back = objects.held_back(whole, {pod.name for pod in row.members}) if is_stateful else ()
    return replace(
        workload,
        is_examined=True,
        created=row.created if row.is_built_in else row.born,
        changed=_changed(whole, row.revisions),
        unavailable_since=objects.unavailable_since(whole) if is_deployment else row.unready_since,
        pods=tuple(pod for pod in pods if pod.unready_since or pod.phase != "Running" or pod.node in nodes),
        events=objects.failures_of(whole) if is_deployment else (),
        held_back=held_back,
        held_back_claims=objects.claims_of_pod(whole, held_back[0]) if held_back else (),
    )


def _not_replaced(pods: Sequence[Pod], row: Row) -> list[Pod]:
    """Leave out the ended pods that have a successor. A ReplicaSet keeps them for months."""
    read = {pod.uid: pod for pod in pods if pod.phase in ("Failed", "Succeeded") and not pod.deleted}
    compared = [pod for pod in row.members if pod.uid in read or not pod.has_ended]
    kept = {pod.uid for pod in without_replaced(compared, (), read)}
    return [pod for pod in pods if pod.uid not in read or pod.uid in kept]


def _changed(whole: ApiObject, revisions: Iterable[Row]) -> int:
    """Return when the newest of these revisions was written. Return 0 if there is none, or if it is a restart."""
    created = max((one.created for one in revisions), default=0)
    return 0 if objects.is_restart(whole, created) else created


def _with_events(api: Api, workloads: Sequence[tuple[str, Workload]]) -> dict[str, Workload]:
    """Add the warnings about each UID's workload without a pod, and about each pod whose status shows no error."""
    path = objects.events_path
    empty = (path(w.name, uid) for uid, w in workloads if uid and w.is_examined and not w.pods and not w.events)
    quiet = (path(pod.name, pod.uid) for __, workload in workloads for pod in workload.pods if _is_quiet(pod))
    found = api.wholes((*empty, *quiet))
    return {
        workload.object: replace(
            workload,
            events=workload.events or objects.events_of(found.get(path(workload.name, uid), ())),
            pods=tuple(replace(p, events=objects.events_of(found.get(path(p.name, p.uid), ()))) for p in workload.pods),
        )
        for uid, workload in workloads
    }


def _is_quiet(pod: Pod) -> bool:
    return bool(pod.node) and not pod.message and not any(container.message for container in pod.containers)
