"""The shutdown whose steps a node is taking, or is waiting to take."""

from __future__ import annotations

from dataclasses import dataclass

from ..records import Section

__all__ = ["ArmedShutdown", "parse"]


@dataclass(frozen=True)
class ArmedShutdown:
    """A unit that will power the node off."""

    # The runs that have a directory below RUNNING, oldest first. The last one has the unit.
    runs: tuple[str, ...]
    # The node will lose its power in any case, as on battery.
    has_deadline: bool = False
    # The last step that the node has finished; "off" once it has begun to power off.
    step: str = ""


def parse(section: Section) -> ArmedShutdown | None:
    """Return the armed shutdown, or None. Only systemd's answer proves that its unit has ended."""
    runs, units = section.all("armed_run"), section.outputs.get("armed_units")
    if not runs:
        return None
    if units and units.rc in (0, 3, 4) and set(units.text.split()) <= {"inactive", "failed", "unknown"}:
        return None
    steps = [line.split()[0] for line in section.lines("armed_steps")]
    return ArmedShutdown(runs, bool(section.value("armed_deadline")), steps[-1] if steps else "")
