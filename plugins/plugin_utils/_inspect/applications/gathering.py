"""Read the workloads from the API in rounds, each of which only asks about what the one before has found."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace

from ..health_tests.pod_requests import CANARY
from ..lists import why_unread
from . import objects, tables
from .applications import Applications
from .asking import EXAMINED, Api, Query, Unread
from .controllers import data_owners_of, other_controllers, worth_reading
from .examining import counted, examined, is_ready, pod_facts
from .jobs import JOB_TABLES, job_paths, jobs_of
from .load_balancers import SERVICE_TABLE, with_load_balancers
from .lookup import paths_of
from .owners import other_workloads, unexplained
from .services import services_beside
from .tables import BUILT_IN, KEPT, OVERVIEW, Row

__all__ = ["Api", "Query", "gather"]

_ATTACHMENTS = "/apis/storage.k8s.io/v1/volumeattachments"


def gather(api: Api, query: Query) -> Applications:
    """Return the facts that the API has about the applications, or why they are unknown."""
    try:
        return _gathered(api, query)
    except Unread as error:
        return Applications(unread=str(error))
    except (ValueError, LookupError, TypeError) as error:
        return Applications(unread=f"a list was not understood: {type(error).__name__}: {error}")


def _gathered(api: Api, query: Query) -> Applications:
    of_silent_nodes = (("Pod", path) for path in tables.on_nodes(query.silent))
    listed, (services, *further) = api.rows_and_tables(
        [*OVERVIEW, *of_silent_nodes], [SERVICE_TABLE, *KEPT, *JOB_TABLES]
    )
    kept_tables, job_tables = further[: len(KEPT)], further[len(KEPT) :]
    *of_kinds, sets, unlabelled, stopped, of_revisions, of_hashes = listed[: len(OVERVIEW)]
    built_in = [row for rows in of_kinds for row in rows if _is_application(row)]
    stranded = (pod for rows in listed[len(OVERVIEW) :] for pod in rows if pod.node in query.silent)
    crashed = _on_probation(api, query)
    query = replace(query, restarted={pod.full_name: query.restarted[pod.full_name] for pod in crashed})
    doubted = {pod.workload for pod in (*stranded, *crashed)}

    loose = _loose_pods(api, built_in, [*unlabelled, *stopped], [*of_revisions, *of_hashes])
    data_owners = data_owners_of((row for table in kept_tables for row in tables.rows_of("", table)), loose)
    asked, of_jobs = worth_reading(data_owners, loose, query), job_paths(job_tables, query)
    api.state_lists([*of_jobs, *paths_of(api, asked).values()])  # one round for both
    others = other_workloads(api, loose, sets, asked, query)
    controllers = other_controllers(api, data_owners, others, query)
    others += controllers.rows
    if query.names is not None:  # what stands for a required controller is required, too
        query = replace(query, names={*query.names, *(name.split("/")[2] for name in controllers.above)})
    doubted |= {row.object for row in others if not all(is_ready(pod, query) for pod in row.members)}
    # The operator may also name a single pod of a controller.
    single = (pod for pod in loose if pod.owner is not None and pod.name in (query.names or ()))
    rows = [*_identified(api, built_in, doubted, query), *others, *(replace(p, members=(p,)) for p in single)]

    short = [row for row in rows if row.ready < row.wanted or (row.wanted and row.object in doubted)]
    short.sort(key=lambda row: (row.name not in (query.names or ()), row.ready > 0, row.object))
    detailed = examined(api, [*_first(short, has_ended=False), *_first(short, has_ended=True)], query)
    workloads = [detailed.get(row.object) or counted(row) for row in rows]
    workloads = [replace(workload, controllers=controllers.above.get(workload.object, ())) for workload in workloads]
    kept = (w for w in workloads if not w.runs or query.names is None or w.name.partition("/")[2] in query.names)
    images = {container.image for workload in workloads for pod in workload.pods for container in pod.containers}
    running = (row for row in built_in if row.wanted and row.ready >= row.wanted)
    jobs, jobs_unread = jobs_of(api, of_jobs, query)
    why = why_unread(kept_tables)
    found = Applications(
        total=sum(row.wanted > 0 for row in (*built_in, *others)),
        workloads=tuple(kept),
        images_that_run=tuple(sorted(images & {image for row in running for image in row.images})),
        jobs=jobs,
        jobs_unread=jobs_unread,
        unknown=controllers.unknown | ({"a controller without a pod": why} if why else {}),
    )
    found = with_load_balancers(api, found, services, query)
    return _with_volumes(api, replace(found, services=services_beside(api, found.workloads, query)))


def _first(rows: Sequence[Row], *, has_ended: bool) -> list[Row]:
    """Return the rows to examine. Those whose pods have all ended have a limit of their own, because they pile up."""

    def is_over(row: Row) -> bool:
        return bool(row.members) and all(pod.has_ended for pod in row.members)

    return [row for row in rows if is_over(row) == has_ended][:EXAMINED]


def _on_probation(api: Api, query: Query) -> list[Row]:
    """Return the pods that may be in a crash loop, although they are ready: without a probe, each start is that."""
    listed = api.rows([("Pod", tables.of_pod(name)) for name in list(query.restarted)[:EXAMINED]])
    ready = [pod for rows in listed for pod in rows if pod.ready and _is_application(pod)]
    wholes = api.wholes(map(tables.path_of, ready))
    read = ((row, pod_facts(row, whole, query)) for row in ready for whole in wholes.get(tables.path_of(row), ()))
    return [row for row, pod in read if any(container.is_on_probation for container in pod.containers)]


def _is_application(row: Row) -> bool:
    """Rule out a canary, a task, and the mirror of a static pod, which the checks of its node judge."""
    if row.owner is not None and row.owner.runs_tasks:
        return False
    is_mirror = bool(row.node) and row.name.endswith(f"-{row.node}") and (row.owner is None or row.owner.kind == "Node")
    return not is_mirror and not row.name.startswith(CANARY.partition("/")[2])


def _loose_pods(api: Api, built_in: Sequence[Row], known: Sequence[Row], labelled: Sequence[Row]) -> list[Row]:
    """Return the pods, with their metadata, that belong to no built-in workload.

    known: pods with metadata. labelled: pods without metadata, which have the labels of a built-in workload's pods.
    """
    paths = tables.named("Pod", unexplained(labelled, built_in))
    found = (pod for rows in api.rows([("Pod", path) for path in paths]) for pod in rows)
    names = {(row.kind.lower(), row.name) for row in built_in}

    def is_loose(pod: Row) -> bool:
        if not pod.workload:
            return True
        kind, __, name = pod.workload.split("/")
        return (kind, name) not in names and pod.status != "Terminating"  # a deleted workload may leave its pods

    pods = {pod.uid: pod for pod in (*known, *found)}
    return [pod for pod in pods.values() if _is_application(pod) and is_loose(pod)]


def _identified(api: Api, built_in: Sequence[Row], doubted: set[str], query: Query) -> list[Row]:
    """Return the rows with metadata of the built-in workloads that may not run, and of the wanted ones."""
    asked = {*(query.names or ()), *(name.rpartition("/")[2] for name in doubted)}
    wanted = []
    for kind in BUILT_IN:
        names = {row.name for row in built_in if row.kind == kind and (row.ready < row.wanted or row.name in asked)}
        wanted += [(kind, path) for path in tables.named(kind, None if query.names is None else names)]
    return [row for found in api.rows(wanted) for row in found if _is_application(row)]


def _with_volumes(api: Api, found: Applications) -> Applications:
    """Add the claims of the pods, their volumes, and the attachments of those."""
    names = [name for pod in found.pods for name in pod.claims]
    names += [name for workload in found.workloads for name in workload.held_back_claims]
    paths = {name: f"/api/v1/namespaces/{name.replace('/', '/persistentvolumeclaims/')}" for name in names}
    wholes = api.wholes(paths.values())
    claims = {name: next(map(objects.claim_of, wholes[path]), None) for name, path in paths.items() if path in wholes}
    if not (bound := {claim.volume for claim in claims.values() if claim and claim.volume}):
        return replace(found, claims=claims)
    (listed,) = api.tables([f"{_ATTACHMENTS}?resourceVersion=0&includeObject=None"])
    cells = (json.loads(line)["cells"] for line in listed.lines if line.startswith("{"))
    attached = [f"{_ATTACHMENTS}/{row[0]}" for row in cells if row[2] in bound]
    paths = {name: f"/api/v1/persistentvolumes/{name}" for name in sorted(bound)}
    wholes = api.wholes((*paths.values(), *attached))
    return replace(
        found,
        claims=claims,
        volumes={name: objects.volume_of(whole) for name, path in paths.items() for whole in wholes.get(path, ())},
        attachments=tuple(objects.attachment_of(whole) for path in attached for whole in wholes.get(path, ())),
    )
