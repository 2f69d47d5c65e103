"""Make the health tests that are test requests from pods."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal

from ..._inspect.health_tests.pod_requests import RequestResults, Services
from ..._run.diagnosis import findings_of
from ..._run.proving import LAST_PHASE, failing_hosts
from ..health_tests.sending import BEGUN, SAMPLE, ask_pods
from .read import ClusterRead, Known, Reader

__all__: list[str] = []


def _due(known: Known) -> Iterator[Literal["ask", "forget"]]:
    """Ask again if a step, an inspection or a canary is newer than the answers. Between two phases, only failures."""
    scope, cluster = known.scope, known.observed
    at, canaries = known.store.note(BEGUN) or (None, {})
    is_changed = any(step.state in ("done", "failed") for step in known.store.steps(since=at))
    if scope.purpose == "wait":
        return
    if not scope.asks_pods:
        if is_changed:
            yield "forget"
        return
    inspected = {node.name for node in cluster.nodes if node.seen_at and (at is None or node.seen_at > at)}
    if scope.host:  # of a large cluster, the last round has only asked a sample
        is_old = scope.host in inspected or (len(cluster.nodes) > SAMPLE and scope.host not in cluster.asked)
    elif scope.purpose == "trial" or not set(scope.phases) - {LAST_PHASE}:
        is_old = is_changed or bool(inspected) or canaries != cluster.pod_canaries
    else:
        is_old = False
    if at is None or is_old or (is_changed and failing_hosts(cluster)):
        yield "ask"


def _read(work: Reader, known: Known, due: Sequence[Literal["ask", "forget"]]) -> dict[str, RequestResults]:
    if "forget" in due:
        known.store.put_fact("services", Services())
        return {}
    cluster = known.observed
    findings = findings_of(cluster)[0] if len(cluster.nodes) > SAMPLE else ()
    wanted = dict.fromkeys(filter(None, (known.scope.host, *(finding.host for finding in findings))))
    return ask_pods(work, known.store, cluster, list(wanted)[:SAMPLE])


ClusterRead(
    "asked", 30, "the answers of the pods", _due, _read, vital="the pod network, DNS and logs are not tested"
).register()
