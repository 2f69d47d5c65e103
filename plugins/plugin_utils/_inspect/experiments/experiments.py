"""An experiment splits a failing path into its parts, and tries each part alone."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

__all__ = ["NO_ENDPOINT", "Attempt", "Experiment", "Kind", "Mark", "Split", "Verb"]

NO_ENDPOINT = "has no ready endpoint"  # as the result of an attempt

# The parts, and the subject whose parts they are:
#   servers    the API servers           the path of a request
#   admission  the steps of admission    the path of a dry run
#   members    the members of etcd       nothing: those that the host's API server uses
#   kinds      the lists of the API      the words of an error, which may name the list
#   ranges     the ranges of keys        the path of a list
#   copies     each member's copy        a key of etcd
#   endpoints  the endpoints             HOST:PORT or NAMESPACE/NAME of a Service
#   stages     the stages of a start     NAMESPACE/NAME of a pod
Kind = Literal["servers", "admission", "members", "kinds", "ranges", "copies", "endpoints", "stages"]
# To create and to update are dry runs.
Verb = Literal["get", "create", "update"]
# What else an attempt has shown:
#   slow       a step of admission takes too long, although it answers
#   silent     a webhook takes too long, and its calls fail
#   broken     a step of admission fails at once, and rejects the request for that reason
#   undecoded  the API server gets the record from etcd, and its decoder rejects it
#   encrypted  the record is encrypted
#   unleased   the record has no lease that could end it
Mark = Literal["", "slow", "silent", "broken", "undecoded", "encrypted", "unleased"]


@dataclass(frozen=True)
class Split:
    """An experiment that can be made."""

    kind: Kind
    subject: str = ""
    # The node from which the parts are tried; empty if any will do.
    host: str = ""
    verb: Verb = "get"
    # For endpoints: a process of the pod that asks, or 0 for the node itself; and the name, if DNS is asked.
    pid: int = 0
    dns_name: str = ""


@dataclass(frozen=True)
class Attempt:
    """One part that was tried alone, or several that have all worked."""

    # "the admission webhook pods.example.org"
    name: str
    state: Literal["works", "fails", "unknown"]
    # Continues the name: "fails only after 3.0 s".
    result: str
    # The name of a webhook, a key of etcd, or the address of an endpoint.
    subject: str = ""
    mark: Mark = ""
    # The node on which the part runs, and its component or NAMESPACE/POD.
    host: str = ""
    program: str = ""
    # For a copy: the revision of its last change.
    revision: int = 0
    # The experiments that split this part, if it fails.
    further: tuple[Split, ...] = ()


@dataclass(frozen=True)
class Experiment:
    """The parts of one path."""

    split: Split
    attempts: tuple[Attempt, ...] = ()
    # Why some or all parts were not tried.
    untried: str = ""

    @property
    def failing(self) -> tuple[Attempt, ...]:
        """Return the parts that fail."""
        return tuple(attempt for attempt in self.attempts if attempt.state == "fails")

    @property
    def working(self) -> tuple[Attempt, ...]:
        """Return the parts that work."""
        return tuple(attempt for attempt in self.attempts if attempt.state == "works")
