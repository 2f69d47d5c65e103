"""Which volumes of pods the next boot leaves without their mount. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..host.volumes import Volume, carriers, misplaced, volumes_of
from .differences import Difference
from .machine import Machine
from .systemd import unit_of_path

__all__ = ["LOST", "lost_volumes", "volumes"]

LOST = "boot.volume_lost"


def volumes(machine: Machine) -> Iterator[Difference]:
    """Yield a difference for each volume whose pods would start without their data."""
    return (difference for __, difference in lost_volumes(machine))


def lost_volumes(machine: Machine) -> Iterator[tuple[Volume, Difference]]:
    """Yield each such volume with its difference."""
    cluster, host, facts = machine.cluster, machine.node.name, machine.host.volumes
    # fstab may name a mount point by a link to it.
    points = {mount.point for mount in machine.boot.mounts} - {facts.links.get(point) for point in facts.listed}
    for volume in (volume for volume in volumes_of(cluster, host) if volume.path):
        for place in carriers(facts, volume.path):
            point = place.point.replace(" ", r"\040")
            if point in points and place.fstype != "zfs" and (why := _why_lost(machine, point)):
                summary = f"{volume.title} is on {place.point}, which the boot does not mount: {why}"
                yield volume, Difference(LOST, summary)
    # If fstab has changed, the facts after the boot have none of its mounts as missing. Otherwise they are as today.
    for wrong in misplaced(cluster, host) if machine.boot.is_newer("/etc/fstab") else ():
        if wrong.state != "covered":
            yield wrong.volume, Difference(LOST, wrong.sentence)


def _why_lost(machine: Machine, point: str) -> str:
    for line in (line for line in machine.fstab if line.point == point):
        source = machine.boot.sources.get(line.source)
        return f"{line.source} does not exist" if source and source.state == "missing" else ""
    is_by_script = any(command.words[-1] == point for command in machine.systemd.run_at_boot("mount"))
    return "" if is_by_script or machine.systemd.is_started(unit_of_path(point)) else "it is in no file"
