"""One node before its next boot: what all parts of the derivation share. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property
from posixpath import basename
from typing import NamedTuple

from ..._inspect.boot.boot import BootFacts, Row
from ..._inspect.host.host import HostFacts
from ..._inspect.packets.packets import Kernel, read_kernel
from ...model import Cluster, Node, facts_of
from ..host.units import unit_of_path
from .systemd import Systemd
from .unit_faults import Fault, faults_of, not_started

__all__ = ["FstabLine", "Machine"]


class FstabLine(NamedTuple):
    """A line of /etc/fstab."""

    source: str
    point: str
    fstype: str
    options: tuple[str, ...]
    row: Row

    def has(self, name: str, opposite: str = "") -> bool:
        """Tell whether the option is in force: of two opposite ones, the last counts."""
        return next((option == name for option in reversed(self.options) if option in (name, opposite)), False)


class Machine:
    """A node whose sections host and boot were read."""

    def __init__(self, node: Node, cluster: Cluster) -> None:
        """Take the node's facts of today."""
        self.node, self.cluster = node, cluster
        self.boot, self.host = facts_of(node, BootFacts), facts_of(node, HostFacts)
        self.systemd = Systemd(self.boot)

    @cached_property
    def fstab(self) -> list[FstabLine]:
        """Return the lines of fstab that take effect at boot. systemd skips one that lacks fields."""
        found = []
        for row in self.boot.rows("fstab"):
            source, point, fstype, options = f"{row.text}   ".split(" ")[:4]
            line = FstabLine(source, re.sub("/+", "/", point).rstrip("/") or "/", fstype, (*options.split(","),), row)
            if point.startswith("/") or fstype == "swap":
                found += [] if line.has("noauto", "auto") else [line]
        return found

    @cached_property
    def kernel(self) -> Kernel | None:
        """Return the node's network as it is now, or None if it is unread."""
        return read_kernel(self.boot.dumps) if self.boot.dumps else None

    def faults(self, unit: str) -> list[Fault]:
        """Return why the unit would not run after the boot."""
        off = [fault] if (fault := not_started(self.systemd, unit)) else []
        if not self.systemd.file(unit) or self.systemd.is_masked(unit):
            return off
        sources = {name for name, source in self.boot.sources.items() if source.state == "missing"}
        mounts = {unit_of_path(line.point) for line in self.fstab if line.source not in sources} | {"-.mount"}
        return [*off, *faults_of(self.systemd, unit, mounts)]

    def runs(self, unit: str) -> bool:
        """Tell whether nothing is known to keep the unit from running after the boot."""
        return all(fault.effect != "fails" for fault in self.faults(unit))

    def in_order(self, topic: str) -> Iterator[Row]:
        """Yield the rows of files like those of sysctl.d: by their names; the first directory hides the others."""
        paths: dict[str, str] = {}
        for path in self.boot.all(f"files.{topic}"):
            paths.setdefault(basename(path), path)
        rows = self.boot.rows(topic)
        return (row for name in sorted(paths) for row in rows if row.path == paths[name])

    def lines(self, path: str) -> list[Row]:
        """Return the lines of a file that was read, without its comments and secrets."""
        rows = (Row(path, number, text) for number, text in enumerate(self.boot.text(path).split("\n"), 1))
        return [row for row in rows if row.text.strip() and not row.text.lstrip().startswith(("#", ";"))]
