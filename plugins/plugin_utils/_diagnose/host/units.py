"""The systemd units that a node needs. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass

from ..._inspect.host.host import HostFacts, Unit
from ..._inspect.host.units import held_by
from ...model import Node, facts_of

__all__ = [
    "TIME_UNITS",
    "UnitProblem",
    "failed_time_units",
    "plane_units",
    "startable",
    "unit_of_path",
    "unit_problems",
]

TIME_UNITS = ("chronyd", "chrony", "systemd-timesyncd", "ntpd", "ntp", "ntpsec")


@dataclass(frozen=True)
class UnitProblem:
    """A unit that does not run, or would not run after a reboot."""

    unit: Unit
    # a component is down because of this problem
    is_outage: bool
    summary: str


def startable(node: Node, failing: Collection[str] = ()) -> bool:
    """Return whether any unit with a problem may be started or enabled. A masked unit was masked on purpose.

    The units in `failing` wait for another repair, and can only be enabled.
    """
    units = (each.unit for each in unit_problems(node) if not each.unit.masked)
    return any(unit.name not in failing or unit.enabled == "disabled" for unit in units)


def unit_problems(node: Node) -> Iterator[UnitProblem]:
    """Yield the problems of the units of the kubelet, the runtime, time synchronization and the control plane."""
    host = facts_of(node, HostFacts)
    for name in ("kubelet", host.runtime_unit):
        unit = host.unit(name) if name else None
        if unit is not None and unit.load != "not-found" and (problem := _problem(unit)):
            yield problem
    for unit in failed_time_units(host):
        yield UnitProblem(unit, False, f"{unit.name} has failed, so the clock is not synchronized")
    for unit in plane_units(node):  # nothing but systemd starts them
        if problem := _problem(unit):
            yield problem
        elif unit.active in ("inactive", "failed"):
            yield UnitProblem(unit, True, f"{unit.name} is stopped and will not be restarted")


def failed_time_units(host: HostFacts) -> tuple[Unit, ...]:
    """Return the failed time synchronization units, or nothing if one is active: starting a second could stop it."""
    units = [unit for name in TIME_UNITS if (unit := host.unit(name)) is not None]
    return () if any(unit.active == "active" for unit in units) else tuple(u for u in units if u.active == "failed")


def plane_units(node: Node) -> tuple[Unit, ...]:
    """Return the units of control plane components and their helpers, except those that an unfinished repair holds."""
    host = facts_of(node, HostFacts)
    names = [
        n for n in host.plane_units if node.is_master or ("etcd" in node.groups and node.etcd and n == node.etcd.unit)
    ]
    # A disabled kube-proxy may be left from before a network plugin took its place. The registry is that of sealos.
    helpers = ("kube-proxy", *(("registry", "image-cri-shim") if host.unit("image-cri-shim") else ()))
    names += [name for name in helpers if (unit := host.unit(name)) is not None and unit.enabled == "enabled"]
    return tuple(unit for unit in map(host.unit, names) if unit is not None and not held_by(unit))


def _problem(unit: Unit) -> UnitProblem | None:
    """Return the problem of a masked or disabled unit, or of a kubelet that systemd gave up on, else None."""
    running = unit.active == "active"
    if unit.masked:
        summary = f"{unit.name} is masked and is therefore not changed (to allow it: systemctl unmask {unit.name})"
        return UnitProblem(unit, not running, summary)
    if unit.enabled == "disabled":
        summary = f"{unit.name} is disabled: it " + ("will not start" if running else "did not start") + " at boot"
        return UnitProblem(unit, not running, summary)
    if unit.name == "kubelet" and unit.given_up:  # the runtime's own layer says why it failed, and starts it
        summary = f"{unit.name} failed too often, and systemd no longer restarts it"
        return UnitProblem(unit, True, summary)
    return None


def unit_of_path(path: str, suffix: str = "mount") -> str:
    """Return the name of the unit for a mount point or a swap file."""
    name = re.sub(r"[^A-Za-z0-9:_./]", lambda found: f"\\x{ord(found[0]):02x}", path.strip("/"))
    return f"{name.replace('/', '-') or '-'}.{suffix}"
