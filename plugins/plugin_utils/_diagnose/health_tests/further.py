"""Write the arguments of further_requests.sh, and read its answers. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from ..._inspect.health_tests.further import Forwarder, Further, PortAttempt, Sizing
from ..._inspect.health_tests.offered import DnsPod
from .policies.matching import CLOSED
from .ring import Due

__all__ = ["Errand"]

# The outcome that says the most comes first: the kernel limits the rate of ICMP errors, so these turn into timeouts.
_OF_PORTS = ("answered", "reset", "refused", "unreachable", "timeout")


@dataclass(frozen=True)
class Errand:
    """All that one node is to ask."""

    due: Sequence[Due] = ()
    ports: Sequence[PortAttempt] = ()
    dns_pods: Sequence[DnsPod] = ()
    # Each port is tried several times, and gets more time.
    is_patient: bool = False

    def __bool__(self) -> bool:
        """Tell whether there is anything to ask."""
        return bool(self.due or self.ports or self.dns_pods)

    @property
    def args(self) -> dict[str, object]:
        """Return the arguments of pod_requests.sh and further_requests.sh."""
        return {
            "requests": [each.line(n) for n, each in enumerate(self.due)],
            "sized": [f"{n} {CLOSED}" for n, each in enumerate(self.due) if each.health_test == "pod_to_pod"],
            "ports": [f"{each.address} {each.to.port}" for each in self.ports],
            "patient": "yes" if self.is_patient else "",
            "dns_pods": [each.uid for each in self.dns_pods],
        }

    def answers(self, host: str, lines: Iterable[str]) -> Further:
        """Parse the output of further_requests.sh. What was not understood was not tested."""
        rows = [line.split() for line in lines]
        numbers = [[*map(int, row[1:])] for row in rows if row[:1] == ["sized"] and "".join(row[1:]).isdecimal()]
        said = {tuple(row[1:]) for row in rows if row[:1] == ["port"]}
        outcomes = (
            (each, next((word for word in _OF_PORTS if (each.address, str(each.to.port), word) in said), ""))
            for each in self.ports
        )
        pods = {each.uid: each.name for each in self.dns_pods}
        return Further(
            tuple(self._sizing(host, *row) for row in sorted(numbers) if len(row) == 5 and row[0] < len(self.due)),
            tuple(replace(each, outcome=outcome) for each, outcome in outcomes if outcome),
            tuple(
                Forwarder(pods[row[1]], row[2], row[3], row[4] == "node", row[5], row[6])
                for row in sorted(rows)
                if len(row) == 7 and row[0] == "forwarder" and row[1] in pods and "unknown" not in row[5:]
            ),
        )

    def _sizing(self, host: str, number: int, pid: int, mtu: int, sent: int, passes: int) -> Sizing:
        due = self.due[number]
        ends = (host, due.pod.name, pid, due.pod.address, due.destination_host, due.destination_pod, due.destination)
        return Sizing(*ends, mtu, sent, passes)
