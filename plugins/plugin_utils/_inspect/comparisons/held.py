"""The views of section held: files and their paths, resources and their limits."""

from __future__ import annotations

from ..records import Section
from .views import Views

__all__ = ["HELD", "HIDDEN_STATES", "NODE", "of_files", "of_limits"]

HELD = "held"
# What the path of a daemon's store can show after its mount has changed: see hidden_store.sh.
HIDDEN_STATES = ("hidden", "empty", "unmounted")
NODE = "-"  # the holder of a resource that the whole node shares
_SPARE = 8  # a process that was refused has often released a few


def of_files(section: Section) -> Views:
    """Return the views of the files, each named "PROGRAM PATH". The other view lacks a file whose path is empty.

    The note of a hidden store has its mount, and the running pods.
    """
    rows = [row for line in section.all("file") if len(row := line.split(" ", 2)) == 3]
    own = {f"{program} {path}": HELD for program, __, path in rows}
    other = {
        f"{program} {path}": HELD if state == "same" else "another file"
        for program, state, path in rows
        if state != "missing"
    }
    notes = {}
    for program, state, mount, path in (row for line in section.all("store") if len(row := line.split(" ", 3)) == 4):
        thing = f"{program} {path}"
        own[thing], other[thing], notes[thing] = HELD, state, " ".join((mount, *section.value("pods").split()))
    return Views(own, other, notes=notes)


def of_limits(section: Section) -> Views:
    """Return the views of the resources, each named "LIMIT HOLDER". They only differ where little is left."""
    own, other = {}, {}
    for name, holder, use, limit in (row for line in section.all("gauge") if len(row := line.split(" ")) == 4):
        is_short = int(limit) - int(use) <= max(_SPARE, int(limit) // 10)
        own[f"{name} {holder}"], other[f"{name} {holder}"] = (f"{use} used", limit) if is_short else ("", "")
    return Views(own, other)
