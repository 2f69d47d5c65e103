"""The resources of which little is left, by the comparison of their use with their limits. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

from ..._inspect.comparisons.held import NODE
from ...model import Cluster
from ..common.failure_rules import cleaned
from ..edits.components import RUNTIME, unit_of
from ..views.comparisons import differences_of
from .symptoms import PODS, Symptoms, Testimony, component_of, quoted

__all__ = ["Shortage", "exhausted", "shortages"]

_RAISE = 4  # times the present limit
_MOST_FILES = 1048576  # the kernel's fs.nr_open; a component that needs more has a leak
_USERS = "ss -s; ps -eo nlwp,pid,comm --sort=-nlwp | head"
_NO_SPACE = "no space left on device"


class _Resource(NamedTuple):
    what: str
    # The kernel's words when it refuses one more.
    error: str
    # The least value that a repair sets; 0 if no repair raises this limit.
    enough: int = 0


# By the name of the limit in held.sh.
_RESOURCES = {
    "LimitNOFILE": _Resource("open files", "too many open files(?! in system)", 16384),
    "vm.max_map_count": _Resource("memory mappings", "cannot allocate memory|out of memory", 262144),
    "pids.max": _Resource("processes and threads", "resource temporarily unavailable|new OS thread"),
    "fs.mount-max": _Resource("mounts", _NO_SPACE, 100000),
    "fs.aio-max-nr": _Resource("asynchronous requests", "io_setup|resource temporarily unavailable", 1048576),
    "kernel.pty.max": _Resource("terminals", f"(?:ptmx|pty).*{_NO_SPACE}", 4096),
    "net.ipv4.ip_local_port_range": _Resource("local ports", "cannot assign requested address"),
    **{
        f"user.max_{kind}_namespaces": _Resource(f"{kind} namespaces", _NO_SPACE, 15000)
        for kind in ("net", "mnt", "pid", "ipc", "uts", "cgroup")
    },
}


@dataclass(frozen=True)
class Shortage:
    """A resource of which little or nothing is left."""

    name: str
    # A component, a cgroup, or NODE.
    holder: str
    used: int
    limit: int

    @property
    def state(self) -> str:
        """Return the use and the limit as a sentence."""
        holder = "the node" if self.holder == NODE else f"the {RUNTIME}" if self.holder == RUNTIME else self.holder
        return f"{holder} has {self.used} {_RESOURCES[self.name].what}, and {self.name} allows {self.limit}"

    def refusal_in(self, error: str) -> str:
        """Return the words of the error with which the kernel refuses this resource, or ""."""
        found = re.search(_RESOURCES[self.name].error, error, re.IGNORECASE)
        return found[0] if found else ""


def shortages(cluster: Cluster, host: str) -> Iterator[Shortage]:
    """Yield what is short on the host. A limit that --check expects to be raised is not."""
    raised = facts.kernel.values if (facts := cluster.node(host).host) else {}
    for difference in differences_of(cluster, "limits", host):
        name, __, holder = difference.thing.partition(" ")
        used, limit = (int((text or "0").split()[0]) for text in (difference.own, difference.other))
        if name in _RESOURCES and raised.get(name, limit) <= limit:
            yield Shortage(name, component_of(holder), used, limit)


def exhausted(seen: Symptoms, cluster: Cluster) -> Iterator[Testimony]:
    """Yield each shortage that the error of a failing party names."""
    for shortage in shortages(cluster, seen.node.name):
        resource, unit = _RESOURCES[shortage.name], ""
        victims = {shortage.holder, *((PODS, "kubelet") if shortage.holder in (RUNTIME, "kubelet") else ())}
        is_shared = shortage.holder == NODE or shortage.name == "pids.max"
        error_lines = (error_line for error_line in seen.error_lines if is_shared or error_line.of in victims)
        said = {error.of: cleaned(error.text) for error in error_lines if shortage.refusal_in(error.text)}
        if not said:
            continue
        can_raise = bool(resource.enough)
        if shortage.name == "LimitNOFILE":
            unit = unit_of(seen.node, shortage.holder).removesuffix(".service")
            can_raise = bool(unit) and _RAISE * shortage.limit <= _MOST_FILES
        value = max(resource.enough, _RAISE * shortage.limit)
        yield Testimony(
            "host.unit_limit" if unit else "host.kernel_limit",
            "critical",
            shortage.state,
            quoted((), said.items()),
            frozenset(said if is_shared else {*said, shortage.holder}),
            is_general=shortage.holder in (RUNTIME, "kubelet"),
            settings=((shortage.name, value),) if can_raise else (),
            unit=unit,
            advice=("", "") if can_raise else (f"raise {shortage.name}, or end what uses the {resource.what}", _USERS),
        )
