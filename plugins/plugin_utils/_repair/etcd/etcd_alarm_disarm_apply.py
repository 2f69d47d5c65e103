"""Disarms the CORRUPT alarm of etcd, after the data of the members that run was compared once more."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.etcd.etcd_gateway import difference, unproven
from ..._transport.waiting import wait
from ...model import Step
from ..clients.etcd_client import EtcdClient, ScriptFailed, did
from ..step_report import StepResult
from ..work import StepRefused, Work
from .corrupt_alarm import DisarmArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[DisarmArgs]) -> Iterator[StepResult]:
    """Compare the members' data, disarm the alarm through the step's peer, and wait until etcd serves reads."""
    etcd = EtcdClient(work, step.args)
    hashes = etcd.hashes(step.args["urls"], 0, etcd.db_size())
    if why := unproven(hashes):
        raise StepRefused(
            "not_compared", f"the data of the etcd members could not be compared, because {why}: run again"
        )
    if found := difference(hashes):
        raise StepRefused("differ", f"the data of the etcd members is not the same any more: {found}")
    if running := etcd.answering(step.args["silent"]):
        raise StepRefused("alive", f"another etcd member answers at {', '.join(running)}")
    yield did(etcd.disarm("CORRUPT"), "disarmed the CORRUPT alarm")
    own = [step.args["peer_endpoint"]]
    if why := wait(30, lambda: etcd.why_unread(own)):
        raise ScriptFailed(f"etcd still rejects requests: {why}")
