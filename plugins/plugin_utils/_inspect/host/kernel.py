"""Facts about the kernel: its limits, how much of them is used, its modules, and its log (kernel.sh, mounts.sh)."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from ipaddress import IPv4Address

from ..records import Section, to_int

__all__ = ["KernelFacts", "KernelLine", "ModuleBan", "SilentMount", "devices_of", "parse", "silent_mounts"]

_STAMPED = re.compile(r"\[ *(\d+)\.\d+\](?:\[ *\w+\])? (.*)")
_BAN = re.compile(r"(\S+) (.+) (\S+)")
_AUDITED = re.compile(r"audit\((\d+)\.")
# The clock of the log is never corrected, so it falls behind the uptime by up to this share.
_DRIFT = 1e-4
_MOST_ROUTES = 100
_PASSING_MOUNT = re.compile(
    r"^/(run|var/run|snap|proc|sys)/|/(pods|plugins|containers|overlay2?|tmpmounts|rootfs)(/|$)"
)


@dataclass(frozen=True)
class KernelLine:
    """A line that the kernel has logged since the boot, or a denial in the log of auditd."""

    # Seconds since then, at least.
    age: int
    text: str


@dataclass(frozen=True)
class ModuleBan:
    """A line of modprobe.d that keeps a module from being loaded."""

    module: str
    # FILE:LINE
    place: str
    # "install" forbids the module. "blacklist" keeps the boot and the kernel from loading it, but not modprobe.
    how: str


@dataclass(frozen=True)
class SilentMount:
    """A mount that does not answer, or only with an error."""

    mount: str
    fstype: str
    # The address of its server; empty if unknown.
    server: str
    # Empty if the mount hangs.
    error: str


@dataclass(frozen=True)
class KernelFacts:
    """What the kernel can tell about a failure. Of a container, only the values are read."""

    # By the name of the sysctl.
    values: dict[str, int] = field(default_factory=dict)
    # tasks, files, connections, ipv4_neighbours, ipv6_neighbours
    used: dict[str, int] = field(default_factory=dict)
    # What root has just failed to get: "inotify instances", "inotify watches".
    exhausted: tuple[str, ...] = field(default=(), kw_only=True)
    # The newest comes last. A task that is reported as blocked is still blocked.
    log: tuple[KernelLine, ...] = ()
    # Bytes; 0 if unknown.
    memory: int = 0
    memory_available: int = 0
    # The program with the most threads, and their number. Only read if tasks or memory have run short.
    most_threads: str = ""
    # The name of the program with the most memory.
    most_memory: str = ""
    # Of the modules that Kubernetes may need.
    unloaded: tuple[str, ...] = ()
    bans: tuple[ModuleBan, ...] = ()
    # Module -> the directory of the running kernel, which lacks it.
    absent: dict[str, str] = field(default_factory=dict)
    # The kubelet's protectKernelDefaults; None if it is not set.
    protects_defaults: bool | None = None
    # None on a machine with its own kernel.
    is_container: bool | None = None
    release: str = ""
    # "default", "default6" or an IPv4 network -> its gateway and interface. Of many routes, only those without a
    # gateway and the default ones. None if unknown.
    routes: dict[str, str] | None = None
    # The mount point of each disk and server -> its type, and "ro" or "rw" for a disk. None if unknown.
    mounts: dict[str, str] | None = None


def parse(section: Section, node_time: float) -> KernelFacts:
    """Parse the kernel's part of section host."""
    available, __, total = section.value("memory").partition(" ")
    threads, __, program = section.value("most_threads").partition(" ")
    return KernelFacts(
        values={key.replace("/", "."): number for key, number in _numbers(section.all("sysctl")).items()},
        used=_numbers(section.all("kernel_used")),
        log=tuple(
            filter(None, (_line(raw, section.number("kernel_time"), node_time) for raw in section.all("kernel_line")))
        ),
        exhausted=section.all("exhausted"),
        memory=to_int(total) * 1024,
        memory_available=to_int(available) * 1024,
        most_threads=f"{program} ({threads})" if program else "",
        most_memory=section.value("most_pages").partition(" ")[2],
        unloaded=tuple(section.value("unloaded").split()),
        bans=tuple(ModuleBan(*ban.groups()) for ban in map(_BAN.fullmatch, section.all("module_ban")) if ban),
        absent={module: home for module, __, home in (line.partition(" ") for line in section.all("module_absent"))},
        protects_defaults={"true": True, "false": False}.get(section.value("protects_kernel")),
        is_container=section.value("container") == "yes" or None,
        release=section.value("release"),
        routes=_routes(section) if section.value("release") else None,
        mounts=_mounts(section) or None,
    )


def _routes(section: Section) -> dict[str, str]:
    """Parse the rows of /proc/net/route. A network plugin may add a route for each node."""
    found = {"default6": f"dev {device}"} if (device := section.value("route6")) else {}
    rows = [row for line in section.all("route") if len(row := line.split(" ")) == 4]
    for device, *words in reversed(rows):  # the first one has the lowest metric
        network, mask, gateway = (IPv4Address(bytes.fromhex(word)[::-1]) for word in words)
        if len(rows) <= _MOST_ROUTES or not int(gateway) or not int(mask):
            name = f"{network}/{int(mask).bit_count()}" if int(mask) else "default"
            found[name] = f"via {gateway} dev {device}" if int(gateway) else f"dev {device}"
    return found


def _mounts(section: Section) -> dict[str, str]:
    """Return the mounts of the node itself. Their sources are left out: the kernel renames disks at each boot."""
    disks = ((row[0], " ".join(row[2:])) for line in section.all("mount") if (row := line.split(" "))[3:])
    servers = ((row[0], row[1]) for line in section.all("remote") if (row := line.split(" "))[1:])
    return {point: kind for point, kind in (*disks, *servers) if not _PASSING_MOUNT.search(point)}


def silent_mounts(section: Section) -> tuple[SilentMount, ...]:
    """Return the mounts that do not answer."""
    rows = (f"{line} ".split(" ", 3) for line in section.all("silent_mount"))
    return tuple(
        SilentMount(
            re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), mount), kind, at.strip("-"), error.strip()
        )
        for mount, kind, at, error in rows
    )


def devices_of(section: Section, path: str, source: str) -> tuple[str, ...]:
    """Return the kernel's names of the device that has this path, and of all below it: dm-0, sda3, sda."""
    blocks = [line.split(" ") for line in section.all("block")]
    below = {name: rest for __, name, *rest in blocks}
    number = next(
        (to_int(line.partition(" ")[0]) for line in section.all("path_device") if line.endswith(f" {path}")), 0
    )
    wanted = f"{(number >> 8) & 0xFFF}:{(number & 0xFF) | ((number >> 12) & 0xFFF00)}"
    names = [next((name for at, name, *__ in blocks if at == wanted), source.rpartition("/")[2])]
    for name in names:  # the list grows
        names.extend(lower for lower in below.get(name, ()) if lower not in names)
    return tuple(names)


def _numbers(lines: tuple[str, ...]) -> dict[str, int]:
    """Parse lines of the form "NAME NUMBER", in which the number may be hexadecimal."""
    pairs = (re.fullmatch(r"(\S+) (?:0x([0-9a-f]+)|(-?\d+))", line) for line in lines)
    return {pair[1]: int(pair[2], 16) if pair[2] else int(pair[3]) for pair in pairs if pair}


def _line(raw: str, uptime: int, node_time: float) -> KernelLine | None:
    """Date a line of dmesg or of auditd. Return None for a line without a time, or from before the boot."""
    if stamped := _STAMPED.fullmatch(raw):
        return KernelLine(max(0, int(uptime * (1 - _DRIFT)) - int(stamped[1])), stamped[2])
    audited = _AUDITED.search(raw)
    age = int(node_time) - int(audited[1]) if audited else -1
    return KernelLine(max(0, age), raw) if audited and -60 < age <= uptime else None
