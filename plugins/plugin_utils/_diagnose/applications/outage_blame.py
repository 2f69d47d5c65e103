"""Which outage a failure belongs to, and the proofs that it belongs to none. Pure.

Only two things rule an outage out: the failure is older, or it has come with a workload or a template that is newer.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ...model import Cluster
from .outages import DAY, Outage, api_back_at, dated_outages, outages

__all__ = ["HOUR", "Failure", "outage_during", "outage_not_ruled_out", "own_fault_proof"]

HOUR = 3600
_AT_ONCE = 5  # seconds in which a controller makes the first revision and the first pod of a new workload
_TOGETHER = 60  # seconds by which the last signs of life of nodes differ after one cut
_ROLLOUT = 600  # seconds in which a rollout replaces a pod, and the fault of a new template shows


@dataclass(frozen=True)
class Failure:
    """The times of one failure. 0 means that a time is not known, which proves nothing."""

    since: int
    # The Node of the failing pod, and when that pod was created.
    node: str = ""
    pod_created: int = 0
    # When somebody created the workload, and wrote the failing template.
    created: int = 0
    changed: int = 0
    # When the oldest claim of the pod was created.
    data_since: int = 0
    # The failing pod has worked before this failure.
    has_worked: bool = False

    @property
    def is_updated(self) -> bool:
        """Tell whether the failing template is not the one with which the workload was created."""
        return self.changed > self.created + _AT_ONCE

    @property
    def comes_with_template(self) -> bool:
        """Tell whether the template has failed from its first pod on."""
        if self.has_worked:
            return False
        written = self.changed if self.is_updated else self.created
        is_first_pod = self.pod_created <= written + (_ROLLOUT if self.is_updated else _AT_ONCE)
        return bool(written) and is_first_pod and written - _AT_ONCE <= self.since <= written + _ROLLOUT


def outage_during(failure: Failure, cluster: Cluster) -> str:
    """Return the name of the outage during which the failure began, or ""."""
    during = [outage for outage in _possible(failure, cluster) if outage.began <= failure.since <= outage.ended]
    return _nearest(during, failure)


def _nearest(candidates: Sequence[Outage], failure: Failure) -> str:
    """Return the name of the first outage, or "". If several nodes went down together, the pod's own node counts."""
    if not candidates:
        return ""
    together = (outage for outage in candidates if abs(outage.began - candidates[0].began) <= _TOGETHER)
    own = (outage for outage in together if failure.node and outage.node == failure.node and outage.is_dated)
    return next(own, candidates[0]).name


def outage_not_ruled_out(failure: Failure, cluster: Cluster, *, of_the_last_day: bool) -> str:
    """Return the name of an outage that may have caused the failure, or "".

    An outage in the hour before the failure always counts. of_the_last_day: so does any outage of the last day,
    and the day before a start of all API servers, which does not show how long they were away.
    """
    suspects = []
    for outage in _possible(failure, cluster):
        if 0 < failure.since < outage.began:
            continue
        is_recent = of_the_last_day and outage.ended > cluster.now.timestamp() - DAY
        if is_recent or 0 < failure.since <= outage.ended + HOUR:
            suspects.append(outage)
    if suspects:
        return _nearest(suspects, failure)
    back = api_back_at(cluster)
    may_be_of_api = back > cluster.now.timestamp() - DAY and back - DAY < failure.since < back
    if of_the_last_day and may_be_of_api and not own_fault_proof(failure, cluster):
        return "an outage before the start of the API servers"
    return ""


def own_fault_proof(failure: Failure, cluster: Cluster) -> str:
    """Return the proof that a failure is not the cluster's fault, or "". Rule out the outages first."""
    later = (one for one in dated_outages(cluster) if 0 < failure.since < one.began)
    if outage := min(later, key=lambda one: one.began, default=None):
        return f"it was down before {outage.name}"
    if failure.comes_with_template:
        return "it has failed since its template was " + ("changed" if failure.is_updated else "written")
    return ""


def _possible(failure: Failure, cluster: Cluster) -> list[Outage]:
    """Return the outages that concern the pod's node, and that are not older than what fails."""
    near = (outage for outage in outages(cluster) if outage.spreads or outage.node == failure.node)
    return [outage for outage in near if not _is_newer(failure, outage)]


def _is_newer(failure: Failure, outage: Outage) -> bool:
    """Tell whether somebody has written what fails after the outage began."""
    has_older_data = 0 < failure.data_since < outage.began  # the same workload may have been deleted and applied again
    if failure.created > outage.began and not has_older_data:
        return True
    broke_before_change = outage.began <= failure.since <= min(outage.ended, failure.changed - _AT_ONCE)
    return failure.is_updated and failure.changed > outage.began and not broke_before_change
