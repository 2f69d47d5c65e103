"""What all experiments use: timed requests to one API server, and fields of its objects."""

from __future__ import annotations

import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple
from urllib.parse import parse_qsl

from ..._diagnose.experiments.openings import askable
from ..._inspect.lists import read_lists
from ..._repair.clients.api_access import asking_args
from ..._repair.work import Work
from ..._transport.answer import Answer
from ..._transport.waiting import scaled
from ...model import Cluster

__all__ = ["Bench", "Fields", "Response", "Untried", "finished"]

_SCRIPT = "experiment_requests.sh"
# The fields of one object as (name, value), in the order of its JSON.
Fields = list[tuple[str, str]]


class Untried(Exception):
    """The experiment could not be made. The message says why."""


class Response(NamedTuple):
    """What became of one request."""

    # The HTTP status; 0 without an answer.
    code: int
    seconds: float
    error: str

    @property
    def is_late(self) -> bool:
        """Tell whether the time was up before there was an answer."""
        return self.code == 504 or self.error.startswith("curl: (28)")

    @property
    def why(self) -> str:
        """Return the error, or else the status."""
        return self.error or f"HTTP {self.code}"


@dataclass(frozen=True)
class Bench:
    """The connections and the time that the experiments of one evaluation have."""

    work: Work
    cluster: Cluster
    # By time.monotonic(). No request begins after it.
    deadline: float

    @property
    def seconds_left(self) -> int:
        """Return the time until the deadline, in the seconds that a node multiplies by the time factor."""
        return max(0, int((self.deadline - time.monotonic()) / scaled(1)))

    @property
    def limit(self) -> int:
        """Return the time limit of a script, whose last request may begin just before the deadline."""
        return self.seconds_left + 40

    def send(self, host: str, requests: Sequence[str], seconds: int) -> list[Response]:
        """Send each "METHOD PATH [BODY]" to the host's API server. If the time is up, there are fewer responses."""
        return _responses(self._try(host, requests, seconds, is_metered=False))

    def metered(self, host: str, request: str, seconds: int) -> tuple[Response, list[str]]:
        """Send one request. Return its response, and the lines with the counters of admission around it."""
        answer = self._try(host, [request], seconds, is_metered=True)
        return _responses(answer)[0], [line for line in answer.rest if line.startswith(("before ", "after "))]

    def fields(self, paths: Sequence[str], fields: str, host: str = "") -> list[list[Fields]]:
        """Return these fields (see fields.sh) of the objects at each path. Raise Untried if no path can be read."""
        whole = [f"{path}{'&' if '?' in path else '?'}includeObject=Object" for path in paths]
        answer = self._ask(host, {"do": "fields", "requests": whole, "fields": fields})
        lists = read_lists("\n".join(answer.rest), len(paths))
        if all(listed.why for listed in lists):
            raise Untried(f"{paths[0]} could not be read: {lists[0].why}")
        return [[parse_qsl(line.partition(" ")[2]) for line in listed.lines] for listed in lists]

    def _try(self, host: str, requests: Sequence[str], seconds: int, *, is_metered: bool) -> Answer:
        limits = {"seconds": seconds, "within": self.seconds_left}
        return self._ask(host, {"do": "try", "requests": list(requests), "metered": is_metered, **limits})

    def _ask(self, host: str, args: Mapping[str, object]) -> Answer:
        if not (masters := [self.cluster.node(host)] if host else askable(self.cluster)):
            raise Untried("no API server answers")
        master = masters[0]
        given = {**asking_args(master), "confs": master.layout.admin_confs, **args}
        return finished(self.work.pipe(_SCRIPT, given, self.limit, master.name), master.name)


def finished(answer: Answer, host: str) -> Answer:
    """Return the answer of a script on that host. Raise Untried unless the script has ended well."""
    if answer.unfinished:
        raise Untried(f"{host}: {answer.unfinished}")
    return answer


def _responses(answer: Answer) -> list[Response]:
    rows = (line.split(" ", 3) for line in answer.rest if line.startswith("tried "))
    return [Response(int(row[1]), float(row[2].replace(",", ".")), "".join(row[3:]).strip()) for row in rows]
