"""Choose the pod whose log is requested, and tell what the answer proves. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable
from typing import NamedTuple

from ..._inspect.health_tests.listing import Place, RunningPod

__all__ = ["HAS_ENDED", "NO_ANSWER", "NO_POD", "LogResult", "log_path", "log_pod", "log_results", "still_runs"]

NO_POD = "no ready pod with a single container runs there"
HAS_ENDED = "each pod ended while its log was requested"
NO_ANSWER = "the request for a log has no result"
# The API server words a kubelet's rejection differently: "the server has asked for the client to provide credentials".
_DENIED = re.compile(r"401 Unauthorized$|403 .*resource pods/log")
# The node's kubelet knows the pod, whose container does not run at this moment.
_NOT_RUNNING = re.compile(r"400 container .* in pod .* is (?:waiting to start|terminated|not available)")
# The API server has not taken the request, so no kubelet was asked.
_NOT_TAKEN = re.compile(r"429 |000 curl: \((?:6|7|35|58|60|77)\)|000 curl: \(28\) (?!Operation)")


class LogResult(NamedTuple):
    """The outcome of the request for a log of one node."""

    # "ok", or the error; empty if nothing was tested.
    log: str = ""
    # Why nothing was tested.
    untested: str = ""
    # Whether the log of another pod may be served.
    may_be_of_pod: bool = False

    @property
    def has_failed(self) -> bool:
        """Tell whether the API server has taken the request, and sent no log."""
        return self.log not in ("", "ok")


def log_pod(place: Place, tried: Collection[RunningPod] = ()) -> RunningPod | None:
    """Return a ready pod whose log needs no name of a container, or None."""
    return next((pod for pod in place.all_pods if pod.ready == "1/1" and pod not in tried), None)


def still_runs(pod: RunningPod, place: Place) -> bool:
    """Tell whether a later list of the node has this very pod, and the pod is still ready."""
    return any(other.uid == pod.uid and other.ready == pod.ready for other in place.all_pods)


def log_path(pod: RunningPod) -> str:
    """Return the API path of the pod's log."""
    return f"/api/v1/namespaces/{pod.name.replace('/', '/pods/')}/log"


def log_results(lines: Iterable[str]) -> dict[str, LogResult]:
    """Parse the output of pod_reads.sh, by API path. Each error that may concern the node is a failure."""
    rows = (line.split(" ", 3) for line in lines)
    return {row[1]: _result(row[2], "".join(row[3:]).strip()) for row in rows if len(row) > 2 and row[0] == "log"}


def _result(code: str, message: str) -> LogResult:
    if code == "200":
        return LogResult("ok")
    answer, error = f"{code} {message}", message or f"HTTP {code}"
    if _DENIED.match(answer):
        return LogResult(untested=f"the administrator's credential may not read logs: {error}")
    if _NOT_TAKEN.match(answer):
        return LogResult(untested=f"{NO_ANSWER}: {error}")
    if code == "405":
        return LogResult(untested="the kubelet is set to serve no logs (enableDebuggingHandlers: false)")
    if _NOT_RUNNING.match(answer):
        return LogResult(untested=HAS_ENDED, may_be_of_pod=True)
    return LogResult(error, may_be_of_pod=code in ("400", "404"))
