"""The check of the CronJobs that fail, and of the Jobs that an outage has hit."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Cluster, Node
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..views.leases import lease_reporter
from .job_failures import RUN_AGAIN, advice_values, evidence_of, failure_of, keeps_failing, outage_behind
from .required import required_jobs
from .silence import why_stale
from .waiting import signs

__all__: list[str] = []


@check(
    "workload.job_failed",
    headline="a Job or CronJob has not succeeded",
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
    """An outage has hit a [Job](applications.md#jobs-and-cronjobs) that has then failed for good. Or the last run
    of a CronJob has failed, or none was started since an outage.

    Repair: reported only. After an outage, a recovery waits for the next run of a CronJob that runs every five minutes
    or more often.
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
        if not failure or job.object in required or not (outage or keeps_failing(job, cluster)):
            continue
        if job.kind == "Job":
            what = f"ran during {outage}, and has failed"
        else:
            what = f"has not succeeded since {outage}" if outage else "fails"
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
