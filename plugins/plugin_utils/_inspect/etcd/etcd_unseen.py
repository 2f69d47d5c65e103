"""Data of etcd that its data directory does not show (etcd_unseen.sh)."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..records import Section

__all__ = ["Below", "OtherData", "Unseen", "unseen"]

_BELOW = re.compile(r"(\d+:\d+) (\d+) (\d+) (/.*)")


@dataclass(frozen=True)
class Below:
    """A database at the path of the data directory, below a mount."""

    mount: str
    # bytes
    size: int
    # epoch seconds
    mtime: int


@dataclass(frozen=True)
class OtherData:
    """The member's process has another database open than its data directory shows."""

    # the mount that has covered the open database; empty if that was moved, unmounted or deleted instead
    mount: str = ""
    # the open database ends with the process
    is_deleted: bool = False
    # of the database that the directory shows; 0: there is none, or it could not be read
    shown_revision: int = 0


@dataclass(frozen=True)
class Unseen:
    """What the search has found. It only runs for a member that is unhealthy, new, or runs on other data."""

    # without the database that the process has open
    below: tuple[Below, ...] = ()
    # mounts below which the probe could not look
    unread: tuple[str, ...] = ()
    # idle devices that were last mounted at the data directory, according to their superblock
    disks: tuple[str, ...] = ()
    # idle devices of which only the name says so
    hints: tuple[str, ...] = ()


def unseen(section: Section) -> tuple[OtherData | None, Unseen]:
    """Return what the process runs on if that is not the data directory, and the result of the search."""
    identity, __, links = section.value("open_db").partition(" ")
    below = [found for line in section.all("below") if (found := _BELOW.fullmatch(line))]
    mount = next((found[4] for found in below if found[1] == identity), "")
    directory = f"{section.value('data_dir')} "
    return OtherData(mount, links == "0", section.number("shown_revision")) if identity else None, Unseen(
        tuple(Below(found[4], int(found[2]), int(found[3])) for found in below if found[1] != identity),
        section.all("below_unread"),
        tuple(line.removeprefix(directory) for line in section.all("last_mounted")),
        tuple(line.removeprefix(directory) for line in section.all("mount_hint")),
    )
