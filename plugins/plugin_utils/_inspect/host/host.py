"""Facts of layer host: disks, clock, swap, units, mounts."""

from __future__ import annotations

import re
from dataclasses import dataclass, field, replace

from ..records import Output, Section, to_int
from . import armed_shutdown, kernel, last_shutdown, volumes
from .armed_shutdown import ArmedShutdown
from .kernel import KernelFacts, SilentMount
from .last_shutdown import LastShutdown
from .reclaimable import Candidate, candidates
from .run_lock import Holder, holder_of
from .units import Unit, properties, read_units
from .volumes import VolumeFacts

__all__ = [
    "TEMPORARY",
    "CrowdedDirectory",
    "Disk",
    "Freeable",
    "HostFacts",
    "LargeFile",
    "LastBackup",
    "MissingMount",
    "Swap",
    "Unfinished",
    "Unit",
    "parse",
]

_OF_DF = re.compile(r"(.+?)\s+(\d+|-)\s+(-?\d+|-)\s+(-?\d+|-)\s+(?:\d+%|-)\s+(/.*)$")
_NUMBER = re.compile(r"\d+(\.\d+)?")
# Nothing can be written to these, or they are not of the node's own disks.
_OTHER_TYPES = ("tmpfs", "ramfs", "devtmpfs", "squashfs", "erofs", "iso9660", "nfs", "nfs4", "cifs", "ceph", "fuse")
_RUN = "/run"
# A read-only file system of any other type is an operating system image: read-only by design, and always full.
_DEVICE_TYPES = ("ext2", "ext3", "ext4", "xfs", "btrfs", "f2fs", "jfs", "reiserfs", "bcachefs", "zfs")


@dataclass(frozen=True)
class Disk:
    """One mounted local file system that Kubernetes uses."""

    mount: str
    device: str
    fstype: str
    # bytes
    size: int
    # bytes a process without privileges may use
    free: int
    # 0 if the file system has no fixed number
    inodes: int
    inodes_free: int
    read_only: bool
    # the paths of interest on this file system: /, /var/log, etcd's data directory …
    holds: tuple[str, ...] = ()
    # the number of errors that ext4 has recorded since its last fsck
    errors: int = 0
    # epoch seconds
    last_error: int = 0
    # the kernel's names of its device, and of all devices below that one
    devices: tuple[str, ...] = ()
    # bytes that are neither used nor free: what is left of the reserve for root
    reserve: int = 0


@dataclass(frozen=True)
class LargeFile:
    """A large file on a nearly full disk."""

    path: str
    # bytes
    size: int


@dataclass(frozen=True)
class CrowdedDirectory:
    """A directory with very many files in it."""

    path: str
    files: int


@dataclass(frozen=True)
class Freeable:
    """What one cleanup level (see reclaimable.sh) would free on one nearly full file system."""

    mount: str
    # package | rotated | journal | container | recent | system | coredump | record | security | archive (a rotated
    # security log) | mail, or "unfinished" if the search took too long
    rung: str  # the cleanup level; evidence archives store it under this name
    files: int
    # bytes
    size: int


@dataclass(frozen=True)
class Swap:
    """An active swap area of this node."""

    name: str
    # partition | file
    kind: str
    # bytes
    size: int
    # bytes
    used: int


@dataclass(frozen=True)
class MissingMount:
    """A file system that should be mounted and is not."""

    mount: str
    device: str
    fstype: str
    # what expects the mount: fstab, a mount unit, a dataset, or the device itself
    source: str = "/etc/fstab"


@dataclass(frozen=True)
class Unfinished:
    """A repair that has begun and not ended (kr_mark_unfinished in _sh/lib.sh)."""

    # the marker file
    path: str
    run: str
    name: str


@dataclass(frozen=True)
class LastBackup:
    """The newest proven backup of the cluster."""

    # epoch seconds
    made: int
    location: str


@dataclass(frozen=True)
class HostFacts:
    """Facts about the machine itself."""

    # epoch seconds on the node when the probe ran
    node_time: float
    hostname: str = ""
    # unique to this machine and this boot
    machine: str = ""
    disks: tuple[Disk, ...] = ()
    # /run, which is in memory and much smaller than a disk
    run: Disk | None = None
    # only looked for if a disk is nearly full
    large_files: tuple[LargeFile, ...] = ()
    # names in /proc/swaps
    swaps: tuple[str, ...] = ()
    # swap lines of /etc/fstab that take effect at boot
    fstab_swaps: tuple[str, ...] = ()
    swap_units: tuple[str, ...] = ()
    # kubelet, container runtime, time service
    units: tuple[Unit, ...] = ()
    kernel: KernelFacts = field(default_factory=KernelFacts)
    silent_mounts: tuple[SilentMount, ...] = ()
    # the paths of interest that are on one of those mounts
    cut_off: tuple[str, ...] = ()
    # the container runtime's systemd unit, without .service
    runtime_unit: str = ""
    # kubelet's failSwapOn
    fail_swap_on: bool = True
    active_swaps: tuple[Swap, ...] = ()
    # only looked for if a disk is nearly full
    freeable: tuple[Freeable, ...] = ()
    # those files, the largest first; of very many, only the oldest
    candidates: tuple[Candidate, ...] = ()
    # the directory of the container runtime's images
    images: str = ""
    # only looked for if inodes are nearly used up
    crowded_directories: tuple[CrowdedDirectory, ...] = ()
    absent_mounts: tuple[MissingMount, ...] = ()
    # mounts that only a name suggests: a device is called etcd, and etcd's directory is empty
    mount_hints: tuple[MissingMount, ...] = ()
    # mount points that fstab itself mounts read-only
    fstab_read_only: tuple[str, ...] = ()
    # systemctl answered
    units_known: bool = False
    # the control plane components that run as units here, etcd first
    plane_units: tuple[str, ...] = ()
    # the kernel forwards IPv4 packets; None if the kernel has no IPv4
    ip_forward: bool | None = None
    # the same for IPv6
    ipv6_forward: bool | None = None
    # the run that is repairing the cluster
    locked_by: Holder | None = None
    # a script is changing the node's control plane, even if the script's run was killed
    is_being_repaired: bool = False
    unfinished: tuple[Unfinished, ...] = ()
    # as backup.yml has noted it
    last_backup: LastBackup | None = None
    # the bridge of the pods, if iptables does not see its traffic
    unfiltered_bridge: str = ""
    # The system UUID from the firmware; empty if the machine has none.
    hardware: str = ""
    volumes: VolumeFacts = field(default_factory=VolumeFacts)
    # hwclock is installed.
    has_hwclock: bool = True
    # Seconds since the boot.
    uptime: int = 0
    # Only on the first day of a boot.
    shutdown: LastShutdown | None = None
    armed_shutdown: ArmedShutdown | None = None

    def unit(self, name: str) -> Unit | None:
        """Return the unit of that name (without .service), or None if the probe did not ask for it."""
        return next((u for u in self.units if u.name == name), None)


def parse(section: Section) -> HostFacts:
    """Parse section host."""
    swaps = tuple(_swap(line) for line in section.all("swap"))
    units = read_units(section.outputs.get("units"))
    node_time = _seconds(section.value("node_time"))
    disks = _disks(section)
    return HostFacts(
        node_time=node_time,
        hostname=section.value("hostname"),
        machine=machine if len((machine := section.value("machine")).split()) == 3 else "",
        has_hwclock="hwclock" not in section.all("lacks"),
        uptime=section.number("uptime"),
        shutdown=last_shutdown.parse(section, node_time - section.number("uptime")),
        armed_shutdown=armed_shutdown.parse(section),
        hardware=section.value("hardware").lower(),
        disks=tuple(disk for disk in disks if disk.mount != _RUN),
        run=next((disk for disk in disks if disk.mount == _RUN), None),
        large_files=tuple(LargeFile(name, size) for size, name in _counted(section.all("eater"))),
        swaps=tuple(s.name for s in swaps),
        fstab_swaps=_fstab_swaps(section),
        swap_units=_swap_units(section),
        units=units,
        kernel=kernel.parse(section, node_time),
        silent_mounts=kernel.silent_mounts(section),
        cut_off=tuple(path for path in section.all("cut_off") if path not in TEMPORARY),
        runtime_unit=section.value("runtime").replace("none", ""),
        fail_swap_on=section.value("fail_swap_on") != "false",
        active_swaps=swaps,
        freeable=tuple(_freeable(line) for line in sorted(section.all("freeable"))),
        candidates=candidates(section.all("candidate")),
        images=section.value("images"),
        crowded_directories=tuple(CrowdedDirectory(name, count) for count, name in _counted(section.all("crowd"))),
        absent_mounts=_absent_mounts(section),
        volumes=volumes.parse(section, (mount.mount for mount in _expected(section) if mount.source != "/etc/fstab")),
        mount_hints=tuple(MissingMount(*_pair(line), "", "its name") for line in section.all("mount_hint")),
        fstab_read_only=section.all("fstab_ro"),
        units_known=bool(units),
        plane_units=tuple(name.removesuffix(".service") for name in section.value("plane_units").split()),
        ipv6_forward={"0": False, "1": True}.get(section.value("ipv6_forward")),
        ip_forward={"0": False, "1": True}.get(section.value("ip_forward")),
        is_being_repaired=section.value("repairing") == "yes",
        last_backup=LastBackup(int(m[1]), m[2]) if (m := _LAST.fullmatch(section.value("last_backup"))) else None,
        unfinished=tuple(Unfinished(*x.group(0, 1, 2)) for x in map(_MARK.fullmatch, section.all("unfinished")) if x),
        locked_by=holder_of(section.value("run")),
        unfiltered_bridge=next((b for b, __, on in (x.partition(" ") for x in section.all("bridge")) if on != "1"), ""),
    )


def _disks(section: Section) -> tuple[Disk, ...]:
    # df answers one line for each path, in order.
    space = _df(section.outputs.get("df"))
    inodes = _df(section.outputs.get("df_inodes"))
    mounts = {fields[0]: fields for fields in (line.split(" ") for line in section.all("mount")) if len(fields) == 4}
    paths = section.value("disk_paths").split()
    if len(space) != len(paths):
        return ()
    disks: dict[str, Disk] = {}  # by device: bind mounts and subvolumes share their room
    for number, (path, (source, size, free, mount, used)) in enumerate(zip(paths, space, strict=True)):
        __, device, fstype, mode = mounts.get(mount, [mount, source, source, "rw"])
        device = mount if mount == _RUN else device  # each tmpfs has the same name
        known = disks.get(device)
        if known is not None:
            disks[device] = replace(known, holds=(*known.holds, path), read_only=known.read_only or mode == "ro")
            continue
        image = mode == "ro" and fstype not in _DEVICE_TYPES
        if image or (fstype.startswith(_OTHER_TYPES) and mount != _RUN) or not size:
            continue
        nodes = inodes[number] if len(inodes) == len(paths) else ("", 0, 0, "", 0)
        disk = Disk(mount, device, fstype, size * 1024, free * 1024, nodes[1], nodes[2], mode == "ro", (path,))
        disks[device] = replace(disk, reserve=max(0, size - used - free) * 1024)
    return tuple(_with_errors(disk, section) for disk in disks.values())


def _with_errors(disk: Disk, section: Section) -> Disk:
    """Add the file system's error count, the time of its last error, and its devices to the disk.

    Some kernels before 6.15, such as Debian's 6.1, refuse all writes to ext4 after an error and only log that.
    """
    devices = kernel.devices_of(section, disk.holds[0], disk.device)
    disk = replace(disk, devices=devices, read_only=disk.read_only or devices[0] in section.all("stopped"))
    for name, *numbers in (line.split(" ") for line in section.all("disk_errors")):
        if name in (disk.device.rpartition("/")[2], devices[0]) and len(numbers) == 2 and "".join(numbers).isdecimal():
            return replace(disk, errors=int(numbers[0]), last_error=int(numbers[1]))
    return disk


def _df(output: Output | None) -> list[tuple[str, int, int, str, int]]:
    """Parse df's output into rows of device, size, available, mount point and used."""
    rows = []
    for line in output.text.splitlines() if output else ():
        match = _OF_DF.match(line)
        if match:
            rows.append((match[1], to_int(match[2]), max(0, to_int(match[4])), match[5], to_int(match[3])))
    return rows


def _fstab_swaps(section: Section) -> tuple[str, ...]:
    """Return the swap areas of fstab that no mask keeps from starting at boot."""
    masks = section.all("swap_mask")
    masked = {_unescaped(unit) for unit in masks}
    return () if "swap.target" in masks else tuple(x for x in section.all("fstab_swap") if _device(x) not in masked)


def _device(source: str) -> str:
    """Return the path for the first field of fstab, after which systemd names the unit."""
    tag = re.fullmatch(r'((?:PART)?(?:UUID|LABEL))="?(.*?)"?', source)
    return f"/dev/disk/by-{tag[1].lower()}/{tag[2]}" if tag else source.replace(r"\040", " ")


def _swap_units(section: Section) -> tuple[str, ...]:
    """Return the loaded swap units, except those that are known not to start at boot."""
    idle = {
        unit["Id"]
        for unit in properties(section.outputs.get("swap_starts"))
        if set(f"{unit.get('WantedBy', '')} {unit.get('RequiredBy', '')}".split()) <= set(section.all("swap_mask"))
    }
    rows = _unit_rows(section)
    loaded = (row[0] for row in rows if len(row) >= 4 and row[0].endswith(".swap") and row[1] == "loaded")
    return tuple(name for name in loaded if name not in idle)


def _swap(line: str) -> Swap:
    name, kind, size, used = line.split(" ")
    return Swap(name, kind, int(size) * 1024, int(used) * 1024)


def _missing(line: str) -> MissingMount:
    mount, device, fstype, *__ = line.split(" ")
    return MissingMount(mount, device, fstype)


# Mount units and datasets count only for paths with Kubernetes data; for other paths only fstab does.
_DATA = (
    "/etc/kubernetes",
    "/var/lib/etcd",
    "/var/lib/kubelet",
    "/var/lib/containerd",
    "/var/lib/docker",
    "/var/lib/containers",
)


_LAST = re.compile(r"([0-9]{1,10}) (.{1,500})")
_MARK = re.compile(r"[\w/-]+/([\w-]+)/unfinished-([a-z0-9.-]+)")
# Only checked for free space, not for missing mounts: Red Hat's tmp.mount is loaded and mounted nowhere.
TEMPORARY = frozenset(("/tmp", "/var/tmp"))  # nothing is written there


def _unit_rows(section: Section) -> list[list[str]]:
    """Return UNIT LOAD ACTIVE SUB DESCRIPTION of the swap units, and of the mount units that are not active."""
    output = section.outputs.get("swap_units")
    return [line.split() for line in (output.text.splitlines() if output and output.rc == 0 else ())]


def _expected(section: Section) -> list[MissingMount]:
    """Return the missing mounts that fstab, a dataset, a superblock or a mount unit expects."""
    absent = [_missing(line) for line in section.all("fstab_missing")]
    absent += [MissingMount(*_pair(line), "zfs", "its dataset") for line in section.all("dataset_missing")]
    absent += [MissingMount(*_pair(line), "", "its own superblock") for line in section.all("last_mounted")]
    for row in _unit_rows(section):
        # Loaded, and neither masked nor only named by another unit: somebody wants it mounted.
        if len(row) >= 4 and row[0].endswith(".mount") and row[1] == "loaded" and row[2] in ("failed", "inactive"):
            absent.append(MissingMount(_unescaped(row[0]), row[0], "", f"unit {row[0]} ({row[2]})"))
    return absent


def _absent_mounts(section: Section) -> tuple[MissingMount, ...]:
    """Return the missing mounts of fstab, and the others that have data of Kubernetes; each path once."""
    masked = {_unescaped(row[0]) for row in _unit_rows(section) if row[1:2] == ["masked"]}
    data = {*_DATA, *section.value("disk_paths").split()} - TEMPORARY
    known: dict[str, MissingMount] = {}
    for each in _expected(section):
        is_wanted = each.source == "/etc/fstab" and each.mount not in masked
        if is_wanted or any(f"{path}/".startswith(f"{each.mount}/") for path in data):
            known.setdefault(each.mount, each)
    return tuple(known.values())


def _unescaped(unit: str) -> str:
    """Return the path that a mount or swap unit is named after."""
    path = "/" + unit.rpartition(".")[0].replace("-", "/")
    return re.sub(r"\\x([0-9a-f]{2})", lambda found: chr(int(found[1], 16)), path)


def _pair(line: str) -> tuple[str, str]:
    """Split a line into mount point and device."""
    mount, __, device = line.partition(" ")
    return mount, device


def _freeable(line: str) -> Freeable:
    __, level, files, size, mount = line.split(" ", 4)
    return Freeable(mount, level, int(files), int(size))


def _counted(lines: tuple[str, ...]) -> list[tuple[int, str]]:
    """Parse lines of the form "NUMBER NAME"."""
    pairs = (line.partition(" ") for line in lines)
    return [(int(count), name) for count, __, name in pairs if count.isdigit()]


def _seconds(text: str) -> float:
    # busybox date has no nanoseconds and leaves "%N" or nothing behind the point.
    match = _NUMBER.match(text)
    return float(match[0]) if match else 0.0
