"""What the next boot mounts, and which paths that a start needs will then be lost or read-only. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import replace
from difflib import get_close_matches
from functools import partial

from ..._inspect.boot.boot import Mount, NeededPath
from ..._inspect.host.host import HostFacts
from ..._inspect.text.paths import is_below
from ...model import Node, facts_of
from ..host.units import unit_of_path
from .devices import early_files, obstacle
from .differences import CopyLinkTarget, Correction, Difference, Effect, SwitchUnit, comment_out, replace_in
from .fstab_edits import FSTAB, REMOTE, bound, fits, listed, optional, with_source, without
from .machine import FstabLine, Machine
from .removals import is_deleted
from .services import components

__all__ = ["lost_mount", "mounts"]

_STOPS, _LOST = "boot.mount_fails", "boot.path_lost"
_IN_MEMORY = ("tmpfs", "ramfs")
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
_USUAL = ("defaults", "noatime", "nodiratime", "relatime", "nofail", "noauto", "discard", "_netdev", "prjquota")


def mounts(machine: Machine) -> Iterator[Difference]:
    """Yield the differences that fstab, mount units and the mounts of today make."""
    lines = [line for line in machine.fstab if not _is_masked(machine, line)]
    yield from _swap(machine, [line for line in lines if line.fstype == "swap"])
    lines = [line for line in lines if line.fstype != "swap"]
    if machine.boot.is_newer(FSTAB):  # else the last boot has failed to make them
        yield Difference("host.mount_missing", derive=_without_absent)
    for line in lines:
        yield from _of_line(machine, line)
    yield from _unjudged(machine)
    yield from early_files(machine)
    yield from _of_units(machine)
    yield from _unlisted(machine, lines)
    root = next((mount for mount in machine.boot.mounts if mount.point == "/"), None)
    is_remounted = any(line.point == "/" for line in lines) and machine.runs("systemd-remount-fs.service")
    is_new = machine.boot.is_newer(FSTAB) or not machine.boot.rows("fstab")
    if root and machine.boot.boots_read_only and not machine.boot.is_container and not is_remounted:
        faults = machine.faults("systemd-remount-fs.service")
        if faults and machine.systemd.is_active("systemd-remount-fs.service"):
            summary = f"/ stays read-only, because systemd-remount-fs does not start: {faults[0].why}"
            yield Difference(
                "host.readonly_root", summary, corrections=faults[0].corrections, derive=partial(_read_only, "/")
            )
        elif is_new and root.source.startswith("/dev/") and root.options.startswith("rw"):
            summary = f"/ stays read-only, because {FSTAB} has no line for it"
            corrections = listed(machine, root)
            yield Difference("host.readonly_root", summary, corrections=corrections, derive=partial(_read_only, "/"))


def _risk(machine: Machine) -> Effect:
    """Return the effect of a line for which the boot only waits."""
    return "risk" if machine.boot.is_newer(FSTAB) else "survived"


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
            yield Difference("host.swap_on", summary, _risk(machine), derive=derive)
        else:
            summary = f"{line.row.place} turns swap on ({line.source}), and the kubelet does not start with swap"
            yield Difference("host.swap_on", summary, derive=derive)
    for command in commands:
        summary = f"{command.row.place} turns swap on, and the kubelet does not start with swap"
        yield Difference("host.swap_on", summary, corrections=(comment_out(command.row),), derive=derive)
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
    return replace(node, host=replace(host, absent_mounts=tuple(m for m in host.absent_mounts if m.source != FSTAB)))


def _read_only(point: str, node: Node) -> Node:
    host = facts_of(node, HostFacts)
    disks = tuple(replace(disk, read_only=True) if disk.mount == point else disk for disk in host.disks)
    return replace(node, host=replace(host, disks=disks, fstab_read_only=()))


def _of_line(machine: Machine, line: FstabLine) -> Iterator[Difference]:
    now = next((mount for mount in reversed(machine.boot.mounts) if mount.point == line.point), None)
    needs, place = _needs_on(machine, line.point), line.row.place
    if why := _why_not_mounted(machine, line, now):
        yield from _not_mounted(machine, line, now, why, needs)
        yield from _waiting(machine, line, why) if _is_optional(line) and not (now and needs) else ()
    elif needs and _hides(machine, line, now):
        summary = f"{place} mounts {line.source} on {line.point}, which hides {needs[0].real} from {needs[0].user}"
        yield Difference(_LOST, summary, corrections=(comment_out(line.row),) * machine.boot.is_newer(FSTAB))
    elif now is None and REMOTE.fullmatch(line.fstype) and not _is_optional(line):
        summary = f"{place} names {line.source}, which is not mounted now, and the boot may wait for that server"
        yield Difference(_STOPS, summary, _risk(machine))
    elif needs and line.has("ro", "rw") and (now is None or now.options.startswith("rw")):
        if any(need.what in ("data", "root") for need in needs):
            summary, corrections = f"{place} mounts {line.point} read-only", without(line, "ro")
            if any(disk.mount == line.point for disk in machine.host.disks):
                yield Difference(
                    "host.readonly_root", summary, corrections=corrections, derive=partial(_read_only, line.point)
                )
            else:
                yield Difference(_LOST, summary, corrections=corrections)
    elif line.has("noexec", "exec") and (now is None or "noexec" not in now.options):
        for program in [need.real for need in needs if need.what == "program"][:1]:
            summary = f"{place} mounts {line.point} with noexec, so {program} does not run"
            yield Difference(_LOST, summary, corrections=without(line, "noexec"))
    if not why and (needs or not _is_optional(line)) and (doubt := _doubt(machine, line, now)):
        yield Difference(_STOPS, f"{place} may not mount {line.point}: {doubt}", "unknown")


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
    return shown == line.point and machine.boot.is_newer(FSTAB)


def _why_not_mounted(machine: Machine, line: FstabLine, now: Mount | None) -> str:
    """Return why the line fails, or ""."""
    source, is_bind = machine.boot.sources.get(line.source), line.has("bind") or line.has("rbind")
    if source and not is_bind and line.point != "/":  # systemd creates a directory to bind; the initramfs mounts /
        if source.state == "missing":
            return f"{line.source} does not exist"
        if not source.fstype and now is None:
            return f"{line.source} has no file system"
        if source.fstype not in ("?", "") and not fits(line.fstype, source.fstype):
            return f"{line.source} has {source.fstype}, not {line.fstype}"
    if not machine.boot.is_newer(FSTAB):
        return ""
    if "unsupported source tag" in _logged_errors(machine, line):
        return f"findmnt does not know the tag of {line.source}"
    wrong = (name for name in _unknown_options(line, now) if _for_option(line, name))
    return next((f"{line.fstype} has no option {name}" for name in wrong), "")


def _logged_errors(machine: Machine, line: FstabLine) -> list[str]:
    """Return what findmnt --verify says about the mount point of the line."""
    said = (row.text.partition(" ") for row in machine.boot.rows("findmnt") if not row.number)
    return [text for point, __, text in said if (point.rstrip("/") or "/") == line.point]


def _unknown_options(line: FstabLine, now: Mount | None) -> list[str]:
    """Return the options that are neither usual nor in force. No program tests them without mounting."""
    if not re.fullmatch(r"ext[234]|xfs|btrfs|tmpfs", line.fstype) or line.has("bind") or line.has("rbind"):
        return []
    in_force = {name.partition("=")[0] for name in now.options.split(",")} if now else set()
    return [name for name in line.options if name and not _OPTION.fullmatch(name) and name.rstrip("=") not in in_force]


def _for_option(line: FstabLine, name: str) -> tuple[Correction, ...]:
    """Return the correction of a misspelt option, or the removal of one with an invalid value."""
    if re.fullmatch(r"(errors|data|size|mode)=.+", name):
        return without(line, name)
    meant = get_close_matches(name, ("size=", "mode=") if name.endswith("=") else _USUAL, 1, 0.8)
    return (replace_in(line.row, name, meant[0]),) if meant and line.row.text.count(name) == 1 else ()


def _doubt(machine: Machine, line: FstabLine, now: Mount | None) -> str:
    """Return why only a boot can tell whether a line of a changed fstab works, or ""."""
    if not machine.boot.is_newer(FSTAB):
        return ""
    # What is mounted now has a source and a type that work.
    said = [text for text in _logged_errors(machine, line) if now is None or "more than once" in text]
    if said and not REMOTE.fullmatch(line.fstype):
        return f"findmnt --verify says: {said[0]}"
    if unknown := _unknown_options(line, now):
        return f"{line.fstype} may have no option {unknown[0]}"
    source = machine.boot.sources.get(line.source)
    is_device = source is not None and source.state == "special" and line.point != "/" and machine.boot.all("device")
    if source is None or not is_device or not (found := obstacle(machine, source.real)):
        return ""
    if found.is_encrypted:
        return "" if found.name.rpartition("/")[2] in machine.boot.all("crypttab") else f"{found}, and not in crypttab"
    return "" if line.has("_netdev") else f"{found}, and the line has no _netdev"


def _unjudged(machine: Machine) -> Iterator[Difference]:
    """Yield the lines of a changed fstab that findmnt cannot parse. systemd may read them in another way."""
    for row in (row for row in machine.boot.rows("findmnt") if row.number):
        yield Difference(_STOPS, f"findmnt --verify cannot parse {row.place}", "unknown")
    if machine.boot.all("findmnt_failed"):
        yield Difference(_STOPS, f"{FSTAB} has changed, and findmnt --verify could not test it", "unknown")


def _is_optional(line: FstabLine) -> bool:
    return line.has("nofail") or line.has("x-systemd.automount")


def _for_line(machine: Machine, line: FstabLine, now: Mount | None, why: str) -> tuple[Correction, ...]:
    """Return the change for a line that fails, unless it would be a guess."""
    if option := why.partition(" has no option ")[2]:
        return _for_option(line, option)
    return with_source(machine, line, now) if now is not None else optional(machine, line)


def _not_mounted(
    machine: Machine, line: FstabLine, now: Mount | None, why: str, needs: list[NeededPath]
) -> Iterator[Difference]:
    corrections = _for_line(machine, line, now, why)
    if (
        not corrections
        and now is not None
        and now.source.startswith("/dev/")
        and (found := obstacle(machine, now.source))
    ):
        why += f" (of today's mount, {found})"
    fails = f"{line.row.place} does not mount {line.point}: {why}"
    if line.point == "/":
        yield Difference(
            "host.readonly_root",
            f"/ stays read-only: {why} ({line.row.place})",
            corrections=corrections,
            derive=partial(_read_only, "/"),
        )
    elif now is not None and needs:
        yield Difference(_LOST, f"{fails}; {needs[0].user} needs {needs[0].real}", corrections=corrections)
    elif line.has("_netdev") and not _is_optional(line):
        yield Difference(_STOPS, f"{fails}; the boot waits for it", "risk" if now else _risk(machine), corrections)
    elif not _is_optional(line):
        yield Difference(_STOPS, f"{fails}; without nofail, the boot stops in emergency mode", corrections=corrections)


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
                yield Difference(_LOST, summary, corrections=(SwitchUnit(unit, "disable"),))
    for required in systemd.dependencies("local-fs.target", "Requires"):
        what = systemd.value(required.value, "What")
        if what.startswith("/dev/") and machine.boot.paths.get(what) == "missing":
            summary = f"the unit {required.value} mounts {what}, which does not exist: the boot stops in emergency mode"
            yield Difference(_STOPS, summary)


def lost_mount(machine: Machine, point: str, users: Iterable[str]) -> tuple[str, tuple[Correction, ...]] | None:
    """Return why the boot does not make today's mount at this point, and the changes for that; None if it does."""
    by_point = {mount.point: mount for mount in machine.boot.mounts}
    mount = by_point[point]
    for line in (line for line in machine.fstab if line.point == point):
        if _is_masked(machine, line):
            return f"{unit_of_path(point)} is masked", ()
        why = _why_not_mounted(machine, line, mount)
        return (f"{line.row.place} does not mount it: {why}", _for_line(machine, line, mount, why)) if why else None
    is_by_script = any(command.words[-1] == point for command in machine.systemd.run_at_boot("mount"))
    if is_by_script or machine.systemd.is_started(unit_of_path(point)) or _is_of_system(mount, by_point):
        return None
    why, whole = f"{point} is mounted, but is in no file", _whole(mount, by_point)
    if corrections := listed(machine, mount, users):
        return why, corrections
    if whole:
        outer = (other for other in by_point if is_below(whole, other) and not is_below(other, point))
        is_lasting = not any(_is_in_no_file(machine, other) for other in outer)
        return why, bound(machine, mount, whole, users) if is_lasting else ()
    found = obstacle(machine, mount.source) if mount.source.startswith("/dev/") else None
    return f"{why} (a line in fstab is not enough: {found})" if found else why, ()


def _is_in_no_file(machine: Machine, point: str) -> bool:
    is_listed = any(line.point == point for line in machine.fstab)
    return point != "/" and not is_listed and not machine.systemd.is_started(unit_of_path(point))


def _unlisted(machine: Machine, lines: list[FstabLine]) -> Iterator[Difference]:
    """Yield the needed paths that are in memory, or on a mount that the boot does not make."""
    by_point, named = {mount.point: mount for mount in machine.boot.mounts}, {line.point for line in lines}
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
        elif mount.point not in named and (lost := lost_mount(machine, mount.point, {need.user for need in needs})):
            yield Difference(_LOST, f"{lost[0]}: {need.user} needs {need.real}", corrections=lost[1])
    for need in machine.boot.needs:
        if is_below(need.real, "/tmp") and "/tmp" not in by_point and machine.boot.paths.get(need.path) != "missing":
            is_certain = is_deleted(machine, need.real)
            summary = f"{need.user} needs {need.real}, and the boot {'empties' if is_certain else 'may empty'} /tmp"
            yield Difference(_LOST, summary, "fails" if is_certain else "unknown", _kept(machine, need))


def _kept(machine: Machine, need: NeededPath) -> tuple[Correction, ...]:
    """Return the change that puts a copy of the file in the place of a link to it."""
    is_file = machine.boot.paths.get(need.path) in ("file", "program")
    is_link = need.path != need.real and not need.path.startswith(("/tmp/", "/run/", "/dev/"))
    return (CopyLinkTarget(need.path),) if is_file and is_link else ()


def _whole(mount: Mount, by_point: dict[str, Mount]) -> str:
    """Return the path that a bind mount shows, or ""."""
    others = (other for other in by_point.values() if other.device == mount.device and other is not mount)
    parent = min((x for x in others if is_below(mount.root, x.root)), key=lambda x: len(x.root), default=None)
    return f"{parent.point}/{mount.root.removeprefix(parent.root)}".replace("//", "/") if parent else ""


def _is_of_system(mount: Mount, by_point: dict[str, Mount]) -> bool:
    """Tell whether the initramfs, ZFS or the kubelet makes the mount."""
    is_early = mount.point in ("/", "/usr", "/etc") or mount.fstype in ("zfs", "overlay") or "/ostree/" in mount.root
    return is_early or _whole(mount, by_point) == mount.point
