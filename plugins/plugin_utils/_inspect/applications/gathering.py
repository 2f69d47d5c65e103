"""Read the workloads from the API in rounds, each of which only asks about what the one before has found."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ..addons.addon_facts import ApiObject
from ..functions.questions import CANARY
from ..lists import Listed, why_unread
from . import objects, tables
from .applications import Applications, Container, Pod, Workload
from .tables import KINDS, OVERVIEW, Row

__all__ = ["Api", "Question", "gather"]

_EXAMINED = 200  # workloads
_PODS = 4  # of one workload
_BACK_OFF = 9  # seconds between two runs from which on the kubelet has seen a second failure in a row
_PROBATION = 600  # seconds of a run after which the kubelet forgets the earlier ones
_ATTACHMENTS = "/apis/storage.k8s.io/v1/volumeattachments"
_Objects = Mapping[str, Sequence[ApiObject]]


@dataclass(frozen=True)
class Api:
    """The two ways to ask the API server. Neither is called without a path."""

    # Returns a table for each path.
    tables: Callable[[Sequence[str]], list[Listed]]
    # Maps each path that could be read to its whole objects; to none if the object does not exist.
    objects: Callable[[Sequence[str]], _Objects]


@dataclass(frozen=True)
class Question:
    """What the reader has to know about the cluster, and what it is to read in any case."""

    # The nodes whose kubelets do not report, and those of them that are off on purpose.
    silent: Collection[str] = ()
    expected_down: Collection[str] = ()
    # The names, without kind and namespace, of workloads that are wanted even if they run. None stands for all.
    names: Collection[str] | None = ()
    # NAMESPACE/NAME of each pod that may only be ready between two crashes -> when its kubelet started.
    restarted: Mapping[str, int] = field(default_factory=dict)
    now: int = 0


class _Unread(Exception):
    """A table is missing, so the workloads cannot be counted."""


def gather(api: Api, question: Question) -> Applications:
    """Return the facts that the API has about the applications, or why they are unknown."""
    try:
        return _gathered(api, question)
    except _Unread as error:
        return Applications(unread=str(error))
    except (ValueError, LookupError, TypeError) as error:
        return Applications(unread=f"a list was not understood: {type(error).__name__}: {error}")


def _gathered(api: Api, question: Question) -> Applications:
    listed = _tables(api, [*OVERVIEW, *(("Pod", path) for path in tables.on_nodes(question.silent))])
    overview = [row for rows in listed[: len(OVERVIEW)] for row in rows if row.wanted and not _is_no_application(row)]
    stranded = (pod for rows in listed[len(OVERVIEW) :] for pod in rows if pod.node in question.silent)
    crashed = _on_probation(api, question)
    question = replace(question, restarted={_name(pod): question.restarted[_name(pod)] for pod in crashed})
    doubted = {pod.workload for pod in (*stranded, *crashed)}
    rows, replaced = _identified(api, overview, doubted, question)
    short = [row for row in rows if row.ready < row.wanted or (row.wanted and row.object in doubted)]
    short.sort(key=lambda row: (row.name not in (question.names or ()), row.ready > 0, row.object))
    examined = _examined(api, short[:_EXAMINED], question)
    workloads = [examined.get(row.object) or _counted(row) for row in rows]
    kept = (w for w in workloads if not w.runs or question.names is None or w.name.partition("/")[2] in question.names)
    images = {container.image for workload in workloads for pod in workload.pods for container in pod.containers}
    found = Applications(
        total=len(overview) - replaced,
        workloads=tuple(kept),
        images_that_run=tuple(sorted(images & {i for row in overview if row.ready >= row.wanted for i in row.images})),
    )
    return _with_volumes(api, found)


def _tables(api: Api, wanted: Sequence[tuple[str, str]]) -> list[list[Row]]:
    """Return the rows of each kind and path."""
    paths = list(dict.fromkeys(path for __, path in wanted))
    lists = dict(zip(paths, api.tables(paths) if paths else (), strict=False))
    if why := why_unread(lists.values()):
        raise _Unread(why)
    parsed = {path: list(tables.rows_of(kind, lists[path])) for kind, path in dict.fromkeys(wanted)}
    return [parsed[path] for __, path in wanted]


def _name(pod: Row) -> str:
    return f"{pod.space}/{pod.name}"


def _on_probation(api: Api, question: Question) -> list[Row]:
    """Return the pods that may be in a crash loop, although they are ready: without a probe, each start is that."""
    listed = _tables(api, [("Pod", tables.of_pod(name)) for name in list(question.restarted)[:_EXAMINED]])
    ready = [pod for rows in listed for pod in rows if pod.ready and not _is_no_application(pod)]
    wholes = _objects(api, map(tables.path_of, ready))
    read = ((row, _pod(row, whole, question)) for row in ready for whole in wholes.get(tables.path_of(row), ()))
    return [row for row, pod in read if any(container.is_on_probation for container in pod.containers)]


def _pod(row: Row, whole: ApiObject, question: Question) -> Pod:
    """Return the facts of a pod, in which a container on probation is not ready."""

    def judged(container: Container) -> Container:
        ending, since = container.ending, question.restarted.get(_name(row), question.now)
        if ending is None or ending.began < since or container.running_since - ending.ended < _BACK_OFF:
            return container
        is_young = question.now - container.running_since <= ending.ended - ending.began + 5 <= _PROBATION
        return replace(container, is_ready=False, is_on_probation=True) if is_young else container

    pod = objects.pod_of(row, whole)
    return replace(pod, containers=tuple(map(judged, pod.containers)))


def _is_no_application(row: Row) -> bool:
    """Tell whether the row is a canary, or the mirror of a static pod, which the checks of its node judge."""
    return row.name.startswith(CANARY.partition("/")[2]) or (bool(row.node) and row.name.endswith(f"-{row.node}"))


def _identified(api: Api, overview: list[Row], doubted: set[str], question: Question) -> tuple[list[Row], int]:
    """Return the rows with metadata of the workloads that may not run, and of the wanted ones.

    Also count the pods in the overview that have ended, and that their controller replaces.
    """
    asked = {*(question.names or ()), *(name.rpartition("/")[2] for name in doubted)}
    names = {(row.kind, row.name) for row in overview if row.ready < row.wanted or row.name in asked}
    counted = {(row.kind, row.name) for row in overview}
    names |= {(kind, name) for kind in KINDS for name in question.names or ()}  # it may be scaled to zero
    wanted = [
        (kind, path)
        for kind in KINDS
        for path in tables.named(kind, None if question.names is None else {n for of, n in names if of == kind})
    ]
    rows = [row for found in _tables(api, wanted) for row in found if not _is_no_application(row)]
    rows = [row for row in rows if not row.has_ended or (row.kind, row.name) in counted]
    kept = [row for row in rows if not (row.has_ended and row.owner is not None)]
    return kept, len(rows) - len(kept)


def _counted(row: Row) -> Workload:
    return Workload(row.kind, f"{row.space}/{row.name}", row.ready, row.wanted)


def _examined(api: Api, rows: Sequence[Row], question: Question) -> dict[str, Workload]:
    """Count the pods of these workloads again, and read what the API says about those that are not ready."""
    owners = [row for row in rows if row.kind != "Pod"]
    listed = _tables(api, [("Pod", tables.pods_of(row)) for row in owners])
    pods = {row.object: [row] for row in rows}
    for row, found in zip(owners, listed, strict=True):
        excused = question.expected_down if row.kind == "DaemonSet" else ()
        own = [pod for pod in found if pod.workload == row.object]
        pods[row.object] = [pod for pod in own if pod.node not in excused]
    workloads = {row.object: _recounted(row, pods[row.object], question) for row in rows}
    chosen = {row.object: _chosen(pods[row.object], question) for row in rows if not workloads[row.object].runs}
    short = [row for row in rows if row.object in chosen]
    paths = [tables.path_of(each) for row in short for each in (row, *chosen[row.object])]
    wholes = _objects(api, paths)
    workloads |= {
        row.object: _detailed(workloads[row.object], row, chosen[row.object], wholes, question) for row in short
    }
    return workloads | _with_events(api, {row.uid: workloads[row.object] for row in short})


def _objects(api: Api, paths: Iterable[str]) -> _Objects:
    distinct = list(dict.fromkeys(paths))
    return api.objects(distinct) if distinct else {}


def _is_ready(pod: Row, question: Question) -> bool:
    return bool(pod.ready) and pod.node not in question.silent and _name(pod) not in question.restarted


def _recounted(row: Row, pods: Sequence[Row], question: Question) -> Workload:
    """Count the ready pods. The status of a pod on a silent node is the last that its kubelet has written."""
    ready_on: dict[str, tuple[str, ...]] = {}
    for pod in (pod for pod in pods if _is_ready(pod, question)):
        ready_on[pod.revision] = (*ready_on.get(pod.revision, ()), pod.node)
    ready = min(row.ready, sum(map(len, ready_on.values())))
    is_whole = row.kind == "DaemonSet" and row.wanted - len(question.expected_down) <= len(pods) < row.wanted
    return replace(
        _counted(row),
        ready=ready,
        wanted=len(pods) if is_whole else row.wanted,
        unready_on=tuple(pod.node for pod in pods if not _is_ready(pod, question) and not pod.has_ended),
        ready_on={revision: tuple(dict.fromkeys(nodes))[:_PODS] for revision, nodes in ready_on.items()},
    )


def _chosen(pods: Sequence[Row], question: Question) -> list[Row]:
    """Choose the pods to read, from different nodes if possible.

    A pod that has ended only counts if no other is unready. If all look ready, their conditions may say otherwise.
    """
    unready = [pod for pod in pods if not _is_ready(pod, question)]
    candidates = [pod for pod in unready if not pod.has_ended] or [pod for pod in pods if not pod.has_ended] or unready
    seen: Counter[str] = Counter()
    ranked = []
    for pod in candidates:
        ranked.append(((seen[pod.node], pod.status == "Terminating", pod.name), pod))
        seen[pod.node] += 1
    return [pod for __, pod in sorted(ranked, key=lambda entry: entry[0])[:_PODS]]


def _detailed(workload: Workload, row: Row, chosen: Sequence[Row], wholes: _Objects, question: Question) -> Workload:
    """Add what the whole objects say. A workload that was deleted meanwhile wants no pod."""
    if any(tables.path_of(each) not in wholes for each in (row, *chosen)):
        return workload
    whole = next(iter(wholes[tables.path_of(row)]), None)
    if whole is None:
        return replace(workload, wanted=0)
    pods = [_pod(pod, found, question) for pod in chosen for found in wholes[tables.path_of(pod)]]
    nodes = set(workload.unready_on)
    # An operator creates the pod of a server again after an outage. The pod of a task is new work.
    is_replaced = row.kind == "Pod" and row.owner is not None and all(pod.restart_policy == "Always" for pod in pods)
    return replace(
        workload,
        is_examined=True,
        changed=0 if is_replaced else objects.changed_at(whole),
        unavailable_since=objects.unavailable_since(whole) if row.kind == "Deployment" else 0,
        pods=tuple(pod for pod in pods if pod.unready_since or pod.phase != "Running" or pod.node in nodes),
        events=objects.failures_of(whole) if row.kind == "Deployment" else (),
    )


def _with_events(api: Api, by_uid: Mapping[str, Workload]) -> dict[str, Workload]:
    """Add the warnings about each workload without a pod, and about each pod whose status shows no error."""

    def path(name: str, uid: str) -> str:
        selector = f"involvedObject.uid%3D{uid},type%3DWarning"
        return f"/api/v1/namespaces/{name.partition('/')[0]}/events?fieldSelector={selector}"

    empty = (path(w.name, uid) for uid, w in by_uid.items() if w.is_examined and not w.pods and not w.events)
    quiet = (path(pod.name, pod.uid) for workload in by_uid.values() for pod in workload.pods if _is_quiet(pod))
    found = _objects(api, (*empty, *quiet))
    return {
        workload.object: replace(
            workload,
            events=workload.events or objects.events_of(found.get(path(workload.name, uid), ())),
            pods=tuple(replace(p, events=objects.events_of(found.get(path(p.name, p.uid), ()))) for p in workload.pods),
        )
        for uid, workload in by_uid.items()
    }


def _is_quiet(pod: Pod) -> bool:
    return bool(pod.node) and not pod.message and not any(container.message for container in pod.containers)


def _with_volumes(api: Api, found: Applications) -> Applications:
    """Add the claims of the pods, their volumes, and the attachments of those."""
    names = (name for workload in found.workloads for pod in workload.pods for name in pod.claims)
    paths = {name: f"/api/v1/namespaces/{name.replace('/', '/persistentvolumeclaims/')}" for name in names}
    wholes = _objects(api, paths.values())
    claims = {name: next(map(objects.claim_of, wholes[path]), None) for name, path in paths.items() if path in wholes}
    if not (bound := {claim.volume for claim in claims.values() if claim and claim.volume}):
        return replace(found, claims=claims)
    (listed,) = api.tables([f"{_ATTACHMENTS}?resourceVersion=0&includeObject=None"])
    cells = (json.loads(line)["cells"] for line in listed.lines if line.startswith("{"))
    attached = [f"{_ATTACHMENTS}/{row[0]}" for row in cells if row[2] in bound]
    paths = {name: f"/api/v1/persistentvolumes/{name}" for name in sorted(bound)}
    wholes = _objects(api, (*paths.values(), *attached))
    return replace(
        found,
        claims=claims,
        volumes={name: objects.volume_of(whole) for name, path in paths.items() for whole in wholes.get(path, ())},
        attachments=tuple(objects.attachment_of(whole) for path in attached for whole in wholes.get(path, ())),
    )
