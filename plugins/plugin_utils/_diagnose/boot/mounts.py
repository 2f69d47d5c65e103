"""What the next boot mounts, and which paths that a start needs will then be lost or read-only. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from ..._inspect.boot.boot import Mount, NeededPath
from ..._inspect.host.host import HostFacts
from ...model import Node, facts_of
from .differences import Difference, Mend, comment_out, replace_in
from .machine import FstabLine, Machine, is_below
from .removals import is_deleted
from .services import components
from .systemd import unit_of_path

__all__ = ["mounts"]

_STOPS, _LOST = "boot.mount_fails", "boot.path_lost"
_FSTAB = "/etc/fstab"
_IN_MEMORY = ("tmpfs", "ramfs")
_REMOTE = re.compile(r"nfs4?|cifs|smb3|ceph|glusterfs|lustre|davfs|fuse\..*|sshfs")
_WITHOUT_DEVICE = re.compile(
    r"(tmp|ram|devtmp|sys|debug|trace|hugetlb|config|security|efivar|virtio|z)fs|proc|devpts|cgroup2?|bpf|mqueue|none"
    r"|overlay|9p|binfmt_misc|rpc_pipefs|nfsd|fuse|vboxsf|auto"
)
# The options of mount itself, of ext4, XFS and Btrfs, and of tmpfs. A node reports most values as "NAME=".
_OPTION = re.compile(
    r"(no)?(auto|fail|exec|suid|dev|users?|(dir|rel|strict)?atime|lazytime|mand|iversion|acl|user_xattr|discard=?"
    r"|barrier=?|delalloc|quota|attr2|ssd|datacow|datasum|autodefrag|space_cache=?|recovery|uuid|load|symfollow|swap)"
    r"|defaults|r[ow]|a?sync|dirsync|owner|group|_netdev|r?bind|r?(shared|slave|private|unbindable)|loop=?|silent|"
    r"|[xX]-.*|(comment|(fs|def|root)?context|commit|stripe|[gu]id|res[gu]id|nr_inodes|nr_blocks|mpol|huge|subvol(id)?"
    r"|compress(-force)?|logbufs|logbsize|allocsize|sunit|swidth|offset|jqfmt|(usr|grp)jquota|journal_\w+|dax)=?"
    r"|(usr|grp|prj|[ugp])(quota|qnoenforce)|inode(32|64)|largeio|seclabel|dioread_\w+|(no)?auto_da_alloc|grpid"
    r"|errors=(continue|remount-ro|panic)|data=(ordered|journal|writeback)|size=\d+[kKmMgGtT%]?|mode=[0-7]+"
)


def mounts(machine: Machine) -> Iterator[Difference]:
    """Yield the differences that fstab, mount units and the mounts of today make."""
    lines = [line for line in machine.fstab if not _is_masked(machine, line)]
    yield from _swap(machine, [line for line in lines if line.fstype == "swap"])
    lines = [line for line in lines if line.fstype != "swap"]
    if machine.boot.is_newer(_FSTAB):  # else the last boot has failed to make them
        yield Difference("host.mount_missing", derive=_without_absent)
    for line in lines:
        yield from _of_line(machine, line)
    yield from _of_units(machine)
    yield from _unlisted(machine, lines)
    root = next((mount for mount in machine.boot.mounts if mount.point == "/"), None)
    is_remounted = any(line.point == "/" for line in lines) and machine.runs("systemd-remount-fs.service")
    is_new = machine.boot.is_newer(_FSTAB) or not machine.boot.rows("fstab")
    if root and machine.boot.boots_read_only and not machine.boot.is_container and not is_remounted:
        faults = machine.faults("systemd-remount-fs.service")
        if faults and machine.systemd.is_active("systemd-remount-fs.service"):
            summary = f"/ stays read-only, because systemd-remount-fs does not start: {faults[0].why}"
            yield Difference("host.readonly_root", summary, mends=faults[0].mends, derive=partial(_read_only, "/"))
        elif is_new and root.source.startswith("/dev/") and root.options.startswith("rw"):
            summary = f"/ stays read-only, because {_FSTAB} has no line for it"
            yield Difference("host.readonly_root", summary, mends=_listed(root), derive=partial(_read_only, "/"))


def _is_masked(machine: Machine, line: FstabLine) -> bool:
    is_swap = line.fstype == "swap"
    unit = unit_of_path(line.source, "swap") if is_swap else unit_of_path(line.point)
    return machine.systemd.is_masked(unit) or (is_swap and machine.systemd.is_masked("swap.target"))


def _needs_on(machine: Machine, point: str) -> list[NeededPath]:
    """Return the needed paths that are on a file system at this point, and on none that is mounted below it."""
    below = [mount.point for mount in machine.boot.mounts if is_below(mount.point, point) and mount.point != point]
    own = (need for need in machine.boot.needs if machine.boot.paths.get(need.path) != "missing")
    return [
        need
        for need in own
        if any(is_below(path, point) for path in (need.real, need.path))
        and not any(is_below(need.real, inner) for inner in below)
    ]


def _swap(machine: Machine, lines: list[FstabLine]) -> Iterator[Difference]:
    """Yield the swap after the boot: what was only turned on by hand is off."""

    def derive(node: Node) -> Node:
        host = facts_of(node, HostFacts)
        named = (*host.fstab_swaps, *(command.words[-1] for command in commands))
        return replace(node, host=replace(host, swaps=(), active_swaps=(), fstab_swaps=tuple(dict.fromkeys(named))))

    commands = [command for command in machine.systemd.run_at_boot("swapon") if command.words[-1].startswith("/")]
    if any(command.words[1:] == ("-a",) for command in machine.systemd.run_at_boot("swapoff")):
        yield Difference("host.swap_on", derive=_without_swap)
        return
    yield Difference("host.swap_on", derive=derive)
    for line in lines:
        source = machine.boot.sources.get(line.source)
        if source and (source.state == "missing" or source.fstype not in ("swap", "?")):
            summary = f"{line.row.place} names the swap area {line.source}, which the boot will not find"
            yield Difference("host.swap_on", summary, "risk", derive=derive)
        else:
            summary = f"{line.row.place} turns swap on ({line.source}), and the kubelet does not start with swap"
            yield Difference("host.swap_on", summary, derive=derive)
    for command in commands:
        summary = f"{command.row.place} turns swap on, and the kubelet does not start with swap"
        yield Difference("host.swap_on", summary, mends=(comment_out(command.row),), derive=derive)
    for unit in (
        unit for unit in sorted(machine.systemd.wanted) if unit.endswith(".swap") and machine.systemd.file(unit)
    ):
        if (
            not machine.systemd.is_masked(unit)
            and machine.boot.paths.get(machine.systemd.value(unit, "What")) != "missing"
        ):
            summary = f"the unit {unit} turns swap on, and the kubelet does not start with swap"
            yield Difference("host.swap_on", summary, derive=partial(_with_swap_unit, unit))


def _without_swap(node: Node) -> Node:
    return replace(
        node, host=replace(facts_of(node, HostFacts), swaps=(), active_swaps=(), fstab_swaps=(), swap_units=())
    )


def _with_swap_unit(unit: str, node: Node) -> Node:
    host = facts_of(node, HostFacts)
    return replace(node, host=replace(host, swap_units=tuple(dict.fromkeys((*host.swap_units, unit)))))


def _without_absent(node: Node) -> Node:
    """Return the node without the mounts that fstab expects: the boot makes them, or has a finding of its own."""
    host = facts_of(node, HostFacts)
    return replace(node, host=replace(host, absent_mounts=tuple(m for m in host.absent_mounts if m.source != _FSTAB)))


def _read_only(point: str, node: Node) -> Node:
    host = facts_of(node, HostFacts)
    disks = tuple(replace(disk, read_only=True) if disk.mount == point else disk for disk in host.disks)
    return replace(node, host=replace(host, disks=disks, fstab_read_only=()))


def _of_line(machine: Machine, line: FstabLine) -> Iterator[Difference]:
    now = next((mount for mount in reversed(machine.boot.mounts) if mount.point == line.point), None)
    needs, place = _needs_on(machine, line.point), line.row.place
    if why := _why_not_mounted(machine, line, now):
        yield from _not_mounted(line, now, why, needs)
        yield from _waiting(machine, line, why) if _is_optional(line) and not (now and needs) else ()
    elif needs and _hides(machine, line, now):
        summary = f"{place} mounts {line.source} on {line.point}, which hides {needs[0].real} from {needs[0].user}"
        yield Difference(_LOST, summary, mends=(comment_out(line.row),) * machine.boot.is_newer(_FSTAB))
    elif now is None and _REMOTE.fullmatch(line.fstype) and not _is_optional(line):
        summary = f"{place} names {line.source}, which is not mounted now, and the boot may wait for that server"
        yield Difference(_STOPS, summary, "risk", _optional(line))
    elif needs and line.has("ro", "rw") and (now is None or now.options.startswith("rw")):
        if any(need.what in ("data", "root") for need in needs):
            summary, mends = f"{place} mounts {line.point} read-only", _without(line, "ro")
            if any(disk.mount == line.point for disk in machine.host.disks):
                yield Difference("host.readonly_root", summary, mends=mends, derive=partial(_read_only, line.point))
            else:
                yield Difference(_LOST, summary, mends=mends)
    elif line.has("noexec", "exec") and (now is None or "noexec" not in now.options):
        for program in [need.real for need in needs if need.what == "program"][:1]:
            summary = f"{place} mounts {line.point} with noexec, so {program} does not run"
            yield Difference(_LOST, summary, mends=_without(line, "noexec"))


def _hides(machine: Machine, line: FstabLine, now: Mount | None) -> bool:
    """Tell whether the line mounts something other than what its point shows today."""
    if line.source.rstrip("/") == line.point:
        return False
    if now is None:  # unless the point is a link to a mount
        return any(absent.mount == line.point for absent in machine.host.absent_mounts)
    if line.fstype in _IN_MEMORY:
        return now.fstype not in _IN_MEMORY
    # The kubelet binds its directory to its own place, which looks like the mount of this line.
    shown = _whole(now, {mount.point: mount for mount in machine.boot.mounts})
    return shown == line.point and machine.boot.is_newer(_FSTAB)


def _why_not_mounted(machine: Machine, line: FstabLine, now: Mount | None) -> str:
    """Return why the line fails, or ""."""
    source, is_bind = machine.boot.sources.get(line.source), line.has("bind") or line.has("rbind")
    if source and not is_bind and line.point != "/":  # systemd creates a directory to bind; the initramfs mounts /
        if source.state == "missing":
            return f"{line.source} does not exist"
        if not source.fstype and now is None:
            return f"{line.source} has no file system"
        if source.fstype not in ("?", "") and not _fits(line.fstype, source.fstype):
            return f"{line.source} has {source.fstype}, not {line.fstype}"
    if not machine.boot.is_newer(_FSTAB):
        return ""
    needs_device = not (is_bind or _WITHOUT_DEVICE.fullmatch(line.fstype) or _REMOTE.fullmatch(line.fstype))
    if needs_device and not source and now is None:
        return f"{line.source} is no device with {line.fstype}"
    if re.fullmatch(r"ext[234]|xfs|btrfs|tmpfs", line.fstype) and not is_bind:
        in_force = {name.partition("=")[0] for name in now.options.split(",")} if now else set()
        unknown = (name for name in line.options if not _OPTION.fullmatch(name))
        if wrong := [name for name in unknown if name.removesuffix("=") not in in_force]:
            return f"{line.fstype} has no option {wrong[0]}"
    return ""


def _fits(named: str, found: str) -> bool:
    """Tell whether a type in fstab mounts the file system that blkid has found."""
    return any(kind in ("auto", found) or kind[:3] == found[:3] in ("ext", "ntf") for kind in named.split(","))


def _is_optional(line: FstabLine) -> bool:
    return line.has("nofail") or line.has("x-systemd.automount")


def _not_mounted(line: FstabLine, now: Mount | None, why: str, needs: list[NeededPath]) -> Iterator[Difference]:
    if (option := why.partition(" has no option ")[2]) and not option.endswith("="):
        mends = _without(line, option)
    elif now is not None:
        mends = (comment_out(line.row), *_listed(now)) if _listed(now) else ()
    else:
        mends = _optional(line)
    fails = f"{line.row.place} does not mount {line.point}: {why}"
    if line.point == "/":
        yield Difference(
            "host.readonly_root",
            f"/ stays read-only: {why} ({line.row.place})",
            mends=mends,
            derive=partial(_read_only, "/"),
        )
    elif now is not None and needs:
        yield Difference(_LOST, f"{fails}; {needs[0].user} needs {needs[0].real}", mends=mends)
    elif line.has("_netdev") and not _is_optional(line):
        yield Difference(_STOPS, f"{fails}; the boot waits for it", "risk", mends)
    elif not _is_optional(line):
        yield Difference(_STOPS, f"{fails}; without nofail, the boot stops in emergency mode", mends=mends)


def _waiting(machine: Machine, line: FstabLine, why: str) -> Iterator[Difference]:
    """Yield the components that require the mount of this line, which fails."""
    systemd = machine.systemd
    for unit in components(machine):
        for need in systemd.dependencies(unit, "RequiresMountsFor", "Requires", "BindsTo"):
            if need.value == unit_of_path(line.point) or is_below(need.value, line.point):
                summary = (
                    f"{unit.removesuffix('.service')} does not start: {need.row.text} ({need.row.place}), but {why}"
                )
                # Whoever wrote that line may have kept the component from filling the wrong disk.
                yield Difference("boot.unit_fails", summary)


def _optional(line: FstabLine) -> tuple[Mend, ...]:
    """Return the change that lets the boot go on without this line."""
    first = line.options[0]
    if not first or line.row.text.count(first) > 1 or first.endswith("="):
        return (comment_out(line.row),)
    return (replace_in(line.row, first, f"nofail,{first}"),)


def _without(line: FstabLine, option: str) -> tuple[Mend, ...]:
    """Return the change that takes an option out of the line."""
    return (Mend("option", line.row.path, line.row.number, option),)


def _listed(mount: Mount) -> tuple[Mend, ...]:
    """Return the change that adds a line for a mounted local device. The node names it by its UUID, if it has one."""
    if not mount.source.startswith("/dev/") or mount.source.startswith("/dev/loop") or mount.root != "/":
        return ()
    return (Mend("mount", _FSTAB, old=mount.source, new=f"{mount.point} {mount.fstype} defaults 0 0"),)


def _of_units(machine: Machine) -> Iterator[Difference]:
    """Yield the new mount units that hide a needed path, and those that the boot requires and whose device is gone."""
    systemd = machine.systemd
    by_point = {mount.point: mount for mount in machine.boot.mounts}
    for unit in sorted(name for name in systemd.wanted if name.endswith(".mount") and systemd.is_started(name)):
        path, what, point = systemd.file(unit), systemd.value(unit, "What"), systemd.value(unit, "Where")
        is_made = point in by_point and _whole(by_point[point], by_point) != point
        if point and what != point and not is_made and machine.boot.is_untried(path):
            for need in _needs_on(machine, point)[:1]:
                summary = f"the unit {unit} mounts {what} on {point}, which hides {need.real} from {need.user}"
                yield Difference(_LOST, summary, mends=(Mend("disable", unit),))
    for required in systemd.dependencies("local-fs.target", "Requires"):
        what = systemd.value(required.value, "What")
        if what.startswith("/dev/") and machine.boot.paths.get(what) == "missing":
            summary = f"the unit {required.value} mounts {what}, which does not exist: the boot stops in emergency mode"
            yield Difference(_STOPS, summary, mends=(Mend("disable", required.value),))


def _unlisted(machine: Machine, lines: list[FstabLine]) -> Iterator[Difference]:
    """Yield the needed paths that are in memory, or on a mount that the boot does not make."""
    listed = {line.point for line in lines}
    listed |= {word for command in machine.systemd.run_at_boot("mount") for word in command.words[-1:]}
    by_point = {mount.point: mount for mount in machine.boot.mounts}
    for mount in by_point.values():
        needs = [need for need in _needs_on(machine, mount.point) if need.what not in ("resolvConf", "keys")]
        if not needs:
            continue
        need = needs[0]
        if mount.fstype in _IN_MEMORY and mount.point != "/":
            # Something may write a file there at each boot, but no data.
            is_certain = need.path != need.real or need.what in ("data", "root")
            summary = f"{need.user} needs {need.real}, which is in memory ({mount.point})"
            yield Difference(_LOST, summary, "fails" if is_certain else "unknown", _kept(machine, need))
        elif mount.point in listed or machine.systemd.is_started(unit_of_path(mount.point)):
            continue
        elif not _is_of_system(mount, by_point):
            summary = f"{mount.point} is mounted, but is in no file: {need.user} needs {need.real}"
            yield Difference(_LOST, summary, mends=_listed(mount) or _bound(mount, by_point))
    for need in machine.boot.needs:
        if is_below(need.real, "/tmp") and "/tmp" not in by_point and machine.boot.paths.get(need.path) != "missing":
            is_certain = is_deleted(machine, need.real)
            summary = f"{need.user} needs {need.real}, and the boot {'empties' if is_certain else 'may empty'} /tmp"
            yield Difference(_LOST, summary, "fails" if is_certain else "unknown", _kept(machine, need))


def _kept(machine: Machine, need: NeededPath) -> tuple[Mend, ...]:
    """Return the change that puts a copy of the file in the place of a link to it."""
    is_file = machine.boot.paths.get(need.path) in ("file", "program")
    is_link = need.path != need.real and not need.path.startswith(("/tmp/", "/run/", "/dev/"))
    return (Mend("keep", need.path),) if is_file and is_link else ()


def _whole(mount: Mount, by_point: dict[str, Mount]) -> str:
    """Return the path that a bind mount shows, or ""."""
    others = (other for other in by_point.values() if other.device == mount.device and other is not mount)
    parent = min((x for x in others if is_below(mount.root, x.root)), key=lambda x: len(x.root), default=None)
    return f"{parent.point}/{mount.root.removeprefix(parent.root)}".replace("//", "/") if parent else ""


def _is_of_system(mount: Mount, by_point: dict[str, Mount]) -> bool:
    """Tell whether the initramfs, ZFS or the kubelet makes the mount."""
    is_early = mount.point in ("/", "/usr", "/etc") or mount.fstype in ("zfs", "overlay") or "/ostree/" in mount.root
    return is_early or _whole(mount, by_point) == mount.point


def _bound(mount: Mount, by_point: dict[str, Mount]) -> tuple[Mend, ...]:
    whole = _whole(mount, by_point)
    return (Mend("insert", _FSTAB, new=f"{whole} {mount.point} none bind 0 0"),) if whole else ()
