"""Unusual clusters by name, each healthy and with a fault that is specific to it."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster
from builders.records import Answers

__all__ = ["KINDS", "Case", "Kind", "kind"]


@dataclass(frozen=True)
class Case:
    """One kind in one profile."""

    healthy: Cluster
    broken: Cluster
    found: tuple[str, ...]  # "<code>@<host>" of every finding of the broken one
    steps: tuple[str, ...] = ()  # "<kind>@<host>" of what is planned then
    open: Mapping[str, str] = field(
        default_factory=dict
    )  # checks that cannot tell while it is healthy, and why that is right


@dataclass(frozen=True)
class Kind:
    """How it is made of a captured healthy cluster, and in which profiles there is such a thing."""

    build: Callable[[Answers], Case]
    profiles: tuple[str, ...]


KINDS: dict[str, Kind] = {}


def kind(name: str, *profiles: str) -> Callable[[Callable[[Answers], Case]], Callable[[Answers], Case]]:
    """Register a kind; no profile named: both."""

    def register(build: Callable[[Answers], Case]) -> Callable[[Answers], Case]:
        assert name not in KINDS
        KINDS[name] = Kind(build, profiles or ("current", "legacy"))
        return build

    return register
