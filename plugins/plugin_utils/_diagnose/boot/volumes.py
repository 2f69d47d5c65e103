"""Which volumes of pods the next boot leaves without their mount. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..host.volumes import Volume, carriers, misplaced, volumes_of
from .differences import Difference
from .machine import Machine
from .mounts import lost_mount

__all__ = ["LOST", "lost_volumes", "volumes"]

LOST = "boot.volume_lost"


def volumes(machine: Machine) -> Iterator[Difference]:
    """Yield a difference for each volume whose pods would start without their data."""
    return (difference for __, difference in lost_volumes(machine))


def lost_volumes(machine: Machine) -> Iterator[tuple[Volume, Difference]]:
    """Yield each such volume with its difference."""
    cluster, host = machine.cluster, machine.node.name
    for volume in (volume for volume in volumes_of(cluster, host) if volume.path):
        for place in carriers(machine.host.volumes, volume.path):
            if lost := lost_mount(machine, place.point, ["kubelet"]):
                why, mends = lost
                summary = f"{volume.title} is on {place.point}, which the boot does not mount: {why}"
                yield volume, Difference(LOST, summary, mends=mends)
    # If fstab has changed, the facts after the boot have none of its mounts as missing. Otherwise they are as today.
    for wrong in misplaced(cluster, host) if machine.boot.is_newer("/etc/fstab") else ():
        if wrong.state == "below":
            yield wrong.volume, Difference(LOST, wrong.sentence)
        elif any(lost_mount(machine, point, []) for point in wrong.mounts) and wrong.state != "covered":
            yield wrong.volume, Difference(LOST, f"{wrong.sentence}, and the boot does not mount it")
