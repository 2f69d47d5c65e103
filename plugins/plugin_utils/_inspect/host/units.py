"""Units of systemd, as systemctl show reports them."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..records import Output, Section

__all__ = ["HOLD", "Unit", "held_by", "properties", "read_units", "unit_of"]

HOLD = "90-kuberevive-hold.conf"  # the drop-in by which a step keeps a unit from being started


@dataclass(frozen=True)
class Unit:
    """A systemd unit as systemctl show reports it."""

    name: str
    load: str  # loaded | not-found | masked
    active: str  # active | inactive | failed | activating …
    enabled: str  # enabled | disabled | masked | static | ""
    result: str = ""  # success | start-limit-hit | exit-code …
    restarts: int = 0
    restart: str = ""  # no | on-failure | always …
    drop_ins: tuple[str, ...] = ()  # paths

    @property
    def status(self) -> str:
        """What systemctl said, in a line."""
        return (
            f"systemctl show {self.name}: UnitFileState={self.enabled} ActiveState={self.active}"
            f" Result={self.result} NRestarts={self.restarts}"
        )

    @property
    def masked(self) -> bool:
        """Whether it is deliberately kept from starting."""
        return "masked" in (self.load, self.enabled.removesuffix("-runtime"))

    @property
    def given_up(self) -> bool:
        """Whether systemd has stopped trying (Result may still report the last exit instead of the start limit)."""
        return self.active == "failed" and (
            self.result == "start-limit-hit" or self.restart in ("always", "on-failure")
        )


def properties(output: Output | None) -> list[dict[str, str]]:
    """Return the properties of each unit in the output of systemctl show."""
    blocks = re.split(r"\n\s*\n", output.text if output and output.rc == 0 else "")
    units = (dict(line.split("=", 1) for line in block.splitlines() if "=" in line) for block in blocks)
    return [values for values in units if values.get("Id")]


def read_units(output: Output | None) -> tuple[Unit, ...]:
    """Return the units in the output of systemctl show."""
    return tuple(
        Unit(
            name=values["Id"].removesuffix(".service"),
            load=values.get("LoadState", ""),
            active=values.get("ActiveState", ""),
            enabled=values.get("UnitFileState", ""),
            result=values.get("Result", ""),
            restarts=int(restarts) if (restarts := values.get("NRestarts", "")).isdigit() else 0,
            restart=values.get("Restart", ""),
            drop_ins=tuple(values.get("DropInPaths", "").split()),
        )
        for values in properties(output)
    )


def held_by(unit: Unit | None) -> str:
    """The drop-in of a run that keeps it from being started, or empty."""
    return next((path for path in unit.drop_ins if path.endswith(f"/{HOLD}")), "") if unit else ""


def unit_of(section: Section, component: str) -> Unit | None:
    """The unit that runs a component of the control plane; None: none was reported."""
    return next(iter(read_units(section.outputs.get(f"{component}.unit_state"))), None)
