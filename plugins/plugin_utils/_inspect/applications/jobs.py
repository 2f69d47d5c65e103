"""Read the CronJobs whose last run has not succeeded, and the failed Jobs that an outage may have hit."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from urllib.parse import quote

from ..lists import Listed, why_unread
from . import objects, tables
from .applications import STARTING, Job
from .asking import EXAMINED, Api, Query
from .schedules import longest_pause
from .states import State, states_of
from .tables import CACHED, Row

__all__ = ["JOB_TABLES", "job_paths", "jobs_of"]

_JOBS, _CRON_JOBS = f"/apis/batch/v1/jobs?{CACHED}", f"/apis/batch/v1/cronjobs?{CACHED}"
_OLD_CRON_JOBS = f"/apis/batch/v1beta1/cronjobs?{CACHED}"  # before Kubernetes 1.21
_WHOLE = "&includeObject=Object"
JOB_TABLES = (f"{_JOBS}&includeObject=None", f"{_CRON_JOBS}&includeObject=None")
_SINGLY = 40  # Jobs that are asked for one by one
_PODS = 2  # of one Job
_COMPLETIONS = re.compile(r"(\d+)/(\d+)( of \d+)?")


def job_paths(listed: Sequence[Listed], query: Query) -> list[str]:
    """Return the lists to read after the tables in JOB_TABLES: the CronJobs, and the Jobs that have not succeeded."""
    jobs, cron_jobs = listed
    paths = []
    if cron_jobs.code == 404:
        paths.append(_OLD_CRON_JOBS)
    elif cron_jobs.why or any(_cells(cron_jobs)):
        paths.append(_CRON_JOBS)
    required = {name.rpartition("/")[2] for name in query.required}
    counts = [(cells[0], *_completions(cells)) for cells in _cells(jobs)]
    unfinished = {name: done for name, done, wanted in counts if done < wanted}
    if jobs.why or len(unfinished) > _SINGLY:
        paths.append(f"{_JOBS}&fieldSelector=status.successful%3D0")
        unfinished = {name: done for name, done in unfinished.items() if done}
    names = sorted({*(name for name, __, __ in counts if name in required), *list(unfinished)[:_SINGLY]})
    paths += [f"{_JOBS}&fieldSelector=metadata.name%3D{quote(name, '')}" for name in names]
    return [path + _WHOLE for path in paths]


def _cells(table: Listed) -> Iterator[list[str]]:
    return (json.loads(line)["cells"] for line in table.lines if line.startswith("{"))


def _completions(cells: Sequence[object]) -> tuple[int, int]:
    """Return the pods of a Job that have succeeded, and those that must. The column depends on the release."""
    found = next(filter(None, (_COMPLETIONS.fullmatch(str(cell)) for cell in cells[1:3])), None)
    return (int(found[1]), int(found[2])) if found else (0, 1)


def jobs_of(api: Api, paths: Sequence[str], query: Query) -> tuple[tuple[Job, ...], str]:
    """Return the Jobs and CronJobs that may be a finding, and the required ones; or why they are unread."""
    lists = api.state_lists(paths)
    if why := why_unread(lists[path] for path in paths):
        return (), why
    cron_jobs: list[State] = []
    runs: dict[str, State] = {}
    for path in paths:
        if "/cronjobs?" in path:
            cron_jobs += states_of(lists[path])
        else:
            runs |= {state.full_name: state for state in states_of(lists[path])}
    by_cron_job: dict[str, list[Job]] = {}
    found = []
    for state in runs.values():
        owner = state.owner
        if owner is not None and owner.kind == "CronJob":
            by_cron_job.setdefault(f"{state.text('namespace')}/{owner.name}", []).append(_job(state))
        else:
            found.append(_job(state))
    successes = _successes(
        api, [one for one in cron_jobs if one.full_name in by_cron_job and not one.time("succeeded")]
    )
    found += [_cron_job(one, by_cron_job.get(one.full_name, ()), successes, query) for one in cron_jobs]
    required = [job for job in found if {job.object, job.name} & set(query.required)]
    suspects = [job for job in found if job not in required and _is_suspect(job, query)]
    suspects.sort(key=lambda job: (job.kind == "Job", job.started))
    return tuple(_with_pods(api, [*required, *suspects[:EXAMINED]])), ""


def _job(state: State) -> Job:
    failure = state.conditions.get("failed") if state.holds("failed") else None
    return Job(
        "Job",
        state.full_name,
        created=state.time("created"),
        run=state.text("name") if failure or not state.is_off else "",
        started=state.time("started") or state.time("created"),
        failed=(failure.since or state.time("created")) if failure else 0,
        reason=failure.reason.strip("?") if failure else "",
    )


def _successes(api: Api, cron_jobs: Sequence[State]) -> dict[str, int]:
    """Map CronJobs to the start of their last run that has succeeded. Before Kubernetes 1.21, only their Jobs tell."""
    spaces = sorted({state.text("namespace") for state in cron_jobs})
    paths = [
        f"/apis/batch/v1/namespaces/{space}/jobs?{CACHED}&fieldSelector=status.successful%21%3D0" for space in spaces
    ]
    runs = sorted(
        (row for rows in api.rows([("", path) for path in paths]) for row in rows), key=lambda row: row.created
    )
    return {f"{row.space}/{row.owner.name}": row.created for row in runs if row.owner is not None}


def _cron_job(state: State, runs: Sequence[Job], successes: Mapping[str, int], query: Query) -> Job:
    """Return the CronJob, with its newest run since the last success that has failed, or that has run for a while."""
    succeeded, scheduled, now = state.time("succeeded"), state.time("scheduled"), query.now
    job = Job(
        "CronJob",
        state.full_name,
        created=state.time("created"),
        is_suspended=state.is_off,
        pause=longest_pause(state.text("schedule")),
        scheduled=now if "active" in state.values else scheduled,
        succeeded=succeeded or successes.get(state.full_name, 0),
    )
    failed = [run for run in runs if run.failed > job.succeeded]
    lasting = [run for run in runs if run.run and not run.failed and job.succeeded < run.started < now - STARTING]
    if newest := max(failed or lasting, key=lambda run: run.started, default=None):
        return replace(job, run=newest.run, started=newest.started, failed=newest.failed, reason=newest.reason)
    # A run may leave no Job: failed ones are not kept, or the next run replaces it. An outage may skip runs.
    __, last_outage = query.outages_between
    follows_a_failure = bool(job.pause) and max(succeeded, last_outage) + job.pause + STARTING < scheduled
    if 0 < succeeded < scheduled and ("active" not in state.values or follows_a_failure):
        return replace(job, started=scheduled, failed=scheduled)
    return job


def _is_suspect(job: Job, query: Query) -> bool:
    """Tell whether an outage may have killed the Job, or whether the CronJob fails, or is overdue since an outage."""
    earliest, latest = query.outages_between
    if job.kind == "Job":
        return job.failed > earliest and job.started < latest
    is_overdue = job.is_overdue(query.now) and (job.succeeded or job.created) < latest
    return not job.is_suspended and (bool(job.started) or is_overdue)


def _with_pods(api: Api, jobs: Sequence[Job]) -> Iterator[Job]:
    """Add the first and the last pod of each run that have not succeeded: an outage ends one, and the next may fail."""
    paths = {job.object: tables.pods_of_job(job.name.partition("/")[0], job.run) for job in jobs if job.run}
    listed = dict(zip(paths, api.rows([("Pod", path) for path in paths.values()]), strict=True))
    chosen = {name: _first_and_last(pods) for name, pods in listed.items()}
    wholes = api.wholes(tables.path_of(pod) for pods in chosen.values() for pod in pods)
    for job in jobs:
        read = ((pod, whole) for pod in chosen.get(job.object, ()) for whole in wholes.get(tables.path_of(pod), ()))
        yield replace(job, pods=tuple(objects.pod_of(pod, whole) for pod, whole in read))


def _first_and_last(pods: Sequence[Row]) -> list[Row]:
    ordered = sorted(pods, key=lambda pod: (not pod.has_ended, pod.created))
    return ordered if len(ordered) <= _PODS else [ordered[0], ordered[-1]]
