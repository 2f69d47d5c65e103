"""The check of the Jobs and CronJobs that an outage has hit."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Cluster, Node
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..views.leases import lease_reporter
from .job_failures import RUN_AGAIN, advice_values, evidence_of, failure_of, outage_behind
from .required import required_jobs
from .silence import why_stale
from .waiting import signs

__all__: list[str] = []


@check(
    "workload.job_failed",
    headline="a Job or CronJob has not succeeded since an outage",
    on="masters",
    layer="controllers",
    needs=(),
    at_boot="cured",
    reported_by=lease_reporter,
    runbooks=("an-application-does-not-start",),
    advice=RUN_AGAIN,
    why_manual="only you know whether its work is safe to do twice",
)
def _failed(__: Node, cluster: Cluster) -> Iterator[Verdict]:
    """An outage has hit a [Job](applications.md#jobs-and-cronjobs) that has then failed for good. Or a CronJob has
    worked until an outage, and has not succeeded since.

    Repair: reported only. A recovery waits for the next run of a CronJob that runs every five minutes or more often.
    """
    facts = cluster.applications
    if facts is None or facts.unread or cluster.asks_next_boot or why_stale(cluster):
        yield NotApplicable("the workloads were not read")
        return
    if facts.jobs_unread:
        yield CouldNotTell(f"the Jobs and CronJobs could not be read: {facts.jobs_unread}")
        return
    required = {job.object for jobs in required_jobs(cluster).values() for job in jobs}
    found: list[Verdict] = []
    for job in facts.jobs:
        failure, outage = failure_of(job, cluster), outage_behind(job, cluster)
        if not failure or not outage or job.object in required:
            continue
        what = f"ran during {outage}, and has failed" if job.kind == "Job" else f"has not succeeded since {outage}"
        found.append(
            Found(
                "warning",
                f"{job.kind} {job.name} {what}: {failure}",
                (f"{job.name}: {'; '.join(evidence_of(job, cluster))}", *signs(cluster, job.object)),
                about=job.name,
                object=job.object,
                values=advice_values(job),
            )
        )
    yield from found or [Ok()]
