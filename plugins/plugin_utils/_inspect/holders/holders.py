"""Parse the answer of holders.sh."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ...codec import OPTIONAL

__all__ = ["ResourceHolder", "parse"]


@dataclass(frozen=True)
class ResourceHolder:
    """What holds one resource. All fields are empty if nothing does."""

    # Of a path: a word of kr_path_state. Of an interface: used or unused. Of a container that has a name: Docker's
    # word. Of a process in a pod's container: running, or forgotten if the kubelet's runtime does not run that.
    state: str = ""
    # Seconds since the process has started, or the path was modified.
    age: int = 0
    # The path that is in the way, which may lie above the wanted one, and where it leads if it is a link.
    path: str = ""
    target: str = ""
    # The IPv4 addresses of an interface, each with its prefix length.
    addresses: tuple[str, ...] = ()
    pid: int = 0
    # With the ID, this tells the process from a later one.
    start_tick: str = ""
    # As the kernel has it: at most 15 characters.
    program: str = ""
    parent: int = 0
    cgroup: str = ""
    container: str = ""
    # NAMESPACE/NAME
    pod: str = ""
    # With ".service".
    unit: str = ""
    # 0 if the unit has no main process, and None if systemd did not tell.
    main_pid: int | None = None
    main_program: str = ""
    # The units that would stop with that unit, or start it again.
    tied_to: tuple[str, ...] = ()
    # The files other than logs that the process or its unit has open for writing, and its connections to others.
    data_files: int | None = None
    connections: int | None = None
    # Why the holder could not be read.
    unread: str = field(default="", metadata=OPTIONAL)


def parse(resources: Sequence[str], values: Mapping[str, str]) -> dict[str, ResourceHolder]:
    """Map each resource that the script was asked about to its holder."""
    return {resource: _holder(f"{number}.", values) for number, resource in enumerate(resources)}


def _holder(prefix: str, values: Mapping[str, str]) -> ResourceHolder:
    def text(name: str) -> str:
        return values.get(prefix + name, "").strip()

    def number(name: str) -> int | None:
        return int(text(name)) if text(name).isdecimal() else None

    return ResourceHolder(
        state=text("state"),
        age=number("age") or 0,
        path=text("path"),
        target=text("target"),
        addresses=tuple(text("addresses").split()),
        pid=number("pid") or 0,
        start_tick=text("start_tick"),
        program=text("program"),
        parent=number("parent") or 0,
        cgroup=text("cgroup"),
        container=text("container"),
        pod=text("pod"),
        unit=text("unit"),
        main_pid=number("main_pid"),
        main_program=text("main_program"),
        tied_to=tuple(text("tied_to").split()),
        data_files=number("data_files"),
        connections=number("connections"),
    )
