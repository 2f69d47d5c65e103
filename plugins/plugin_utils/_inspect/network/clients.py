"""Facts of section clients: what the client of a failed connection meets outside the kernel."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Literal, NamedTuple

from ..edits import history
from ..edits.history import ConfigFile
from ..records import Section

__all__ = ["Balancer", "ClientFacts", "PodResolver", "RequestAttempt", "Resolved", "parse"]

# "closed": a connection was made, but no TLS server answered on it. "unknown": curl failed for a reason of its own.
Result = Literal["answers", "untrusted", "closed", "refused", "silent", "unresolved", "unknown"]
_BY_EXIT_CODE: dict[int, Result] = {0: "answers", 5: "unresolved", 6: "unresolved", 51: "untrusted", 60: "untrusted"}
_OF_THE_NETWORK = (7, 28, 35, 52, 55, 56, 97)


class RequestAttempt(NamedTuple):
    """How far one request got."""

    result: Result
    # curl's error
    said: str = ""


class Resolved(NamedTuple):
    """How the node resolves a name."""

    # hosts | dns | timeout
    source: str
    address: str = ""


class PodResolver(NamedTuple):
    """The resolver of a running pod that uses the cluster's DNS."""

    # NAMESPACE/NAME
    pod: str
    server: str
    domain: str


@dataclass(frozen=True)
class Balancer:
    """A load balancer that runs on the node."""

    program: str
    # Its unit without ".service", or the UID of its static pod. Both are empty if something else runs it.
    unit: str = ""
    pod: str = ""
    # Epoch seconds at which its newest process began.
    started: int = 0
    # A file that is only in its container has a path below /proc.
    files: tuple[ConfigFile, ...] = ()


@dataclass(frozen=True)
class ClientFacts:
    """One node's answer to section clients."""

    # Client -> the files that configure it, the overriding one last. "hosts" has /etc/hosts.
    files: dict[str, tuple[ConfigFile, ...]] = field(default_factory=dict)
    # Running client -> its proxy variables, without logins.
    environments: dict[str, dict[str, str]] = field(default_factory=dict)
    names: dict[str, Resolved] = field(default_factory=dict)
    nameservers: tuple[str, ...] = ()
    # The TCP ports that have a listener.
    ports: tuple[int, ...] = ()
    balancers: tuple[Balancer, ...] = ()
    pods: tuple[PodResolver, ...] = ()
    # Index of a connection -> its attempt without a proxy, and through the client's proxy.
    direct: dict[int, RequestAttempt] = field(default_factory=dict)
    proxied: dict[int, RequestAttempt] = field(default_factory=dict)


def parse(section: Section) -> ClientFacts:
    """Parse section clients."""
    files = history.parse(section).files
    balancers = []
    for program, home, started in map(str.split, section.all("balancer")):
        unit, pod = (home.removesuffix(".service"), "") if home.endswith(".service") else ("", home[len("pod") :])
        balancers.append(Balancer(program, unit, pod, int(started), files.pop(f"{program}@{home}", ())))
    return ClientFacts(
        files=files,
        environments={
            name.partition(".")[2]: dict(re.findall(r"^(\w+)=(.*)$", output.text, re.MULTILINE))
            for name, output in section.outputs.items()
            if name.startswith("environment.")
        },
        names={row[0]: Resolved(*row[1:3]) for row in map(str.split, section.all("name"))},
        nameservers=tuple(section.value("nameservers").split()),
        ports=tuple(map(int, re.findall(r"(\d+)=", section.value("ports")))),
        balancers=tuple(balancers),
        pods=tuple(PodResolver(*row) for row in map(str.split, section.all("pod")) if len(row) == 3),
        direct=_attempts(section, "direct."),
        proxied=_attempts(section, "proxied."),
    )


def _attempts(section: Section, prefix: str) -> dict[int, RequestAttempt]:
    """Parse the records "EXIT-CODE HOW ERROR" whose keys are the prefix and an index."""
    found = {}
    for key in (key for key in section.values if key.startswith(prefix)):
        code, how, said = section.value(key).split(" ", 2)
        failed: Result = "closed" if how == "connected" else "refused" if how == "refused" else "silent"
        result = failed if int(code) in _OF_THE_NETWORK else _BY_EXIT_CODE.get(int(code), "unknown")
        found[int(key.removeprefix(prefix))] = RequestAttempt(result, said)
    return found
