"""Checks of the free space and the free inodes of disks."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.host.host import Disk, HostFacts
from ...model import Cluster, Node, facts_of
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, Verdict, check
from ..common.node_gates import is_critical, is_low, is_out_of_inodes, lacks_inodes
from ..common.sizes import human
from ..scheduling.pressure import pressing_logs
from .merging import merge_verdicts

__all__: list[str] = []

# What each cleanup level of reclaimable.sh frees.
_FREEABLE = {
    "package": "{size} of cached packages",
    "rotated": "{size} of rotated logs",
    "journal": "{size} of archived journal files",
    "container": "{size} of container logs",
    "recent": "{size} of logs that were rotated in the last 24 hours",
    "system": "{size} of overgrown logs",
    "coredump": "{size} of core dumps",
    "record": "{size} of archived journal files, which are the only record of logins",
    "security": "{size} of security logs, with consent",
    "archive": "{size} of rotated security logs, with consent",
    "mail": "the inodes of {files} undelivered mails",
    "unfinished": "unknown, because the search took too long",
}


@check(
    "host.disk_full",
    headline="a disk is nearly full",
    critical_headline="a disk is full",
    on="machines",
    needs=("host",),
    at_boot="risk",
    vital="it is unknown whether a disk is full; a full disk stops the kubelet, etcd and all repairs",
    runbooks=("no-space-left-on-device",),
    advice=(
        Advice("free space on {full_disks}, or enlarge that disk", "du -xh -d 3 {full_disks} | sort -h | tail -n 20"),
        Advice("free space, or enlarge the disk", "df -h"),
    ),
)
def _disk_full(node: Node, cluster: Cluster) -> Verdict:
    """A file system of Kubernetes is full or almost full, or logs cause DiskPressure.

    Repair: `disk_space`: frees caches, then the logs that fill the disk, then the oldest; never etcd data or images.
    """
    host = facts_of(node, HostFacts)
    return merge_verdicts(_full(node, host)) if host.disks else CouldNotTell("df did not answer")


def _full(node: Node, host: HostFacts) -> Iterator[Verdict]:
    """Yield a finding for each writable disk that is low on space."""
    for disk in host.disks:
        logs = pressing_logs(node, disk)
        if disk.read_only or not (is_critical(disk) or is_low(disk) or logs):
            continue
        critical = is_critical(disk)
        held = [each for each in logs or host.candidates if each.holder][:3]
        yield Found(
            "critical" if critical else "warning",
            f"{disk.mount} is {_used(disk)} full: {human(disk.free)} of {human(disk.size)} left"
            + (f"; the log {logs[0].path} has {human(logs[0].size)}" if logs else ""),
            (
                f"{disk.mount} ({disk.device}, {disk.fstype}) contains {', '.join(disk.holds)}",
                *(_space_evidence(host, disk) or (f"{human(log.size)} in {log.path}" for log in logs[:8])),
                *(f"{each.holder} has {each.path} open" for each in held if each.mount == disk.mount),
            ),
        )


@check(
    "host.inodes_exhausted",
    headline="a disk has no inodes left for new files",
    on="machines",
    needs=("host",),
    at_boot="stays",
    vital="it is unknown whether a disk has free inodes; without them, no file can be created",
    runbooks=("no-space-left-on-device",),
    advice=(
        Advice(
            "move many small files off {crowded_disks}", "du -x --inodes -d 4 {crowded_disks} | sort -n | tail -n 20"
        ),
        Advice("move many small files off that disk", "df -i"),
    ),
)
def _inodes(node: Node, cluster: Cluster) -> Verdict:
    """A file system of Kubernetes has no free inodes. A warning at 2 %.

    Repair: `disk_space`.
    """
    host = facts_of(node, HostFacts)
    return merge_verdicts(_disks_without_inodes(host)) if host.disks else CouldNotTell("df did not answer")


def _disks_without_inodes(host: HostFacts) -> Iterator[Verdict]:
    for disk in host.disks:
        if disk.read_only or not lacks_inodes(disk):
            continue
        crowded_directories = tuple(f"{c.files} files in {c.path}" for c in host.crowded_directories)
        is_out = is_out_of_inodes(disk)
        yield Found(
            "critical" if is_out else "warning",
            f"{disk.mount} has {'no' if is_out else 'few'} inodes left: {disk.inodes_free} of {disk.inodes} are free",
            (f"{disk.mount} ({disk.device}, {disk.fstype}) contains {', '.join(disk.holds)}", *crowded_directories),
        )


def _used(disk: Disk) -> str:
    """Format the used share of the disk as a percentage."""
    return f"{100 - disk.free * 100 / disk.size:.0f} %"


def _space_evidence(host: HostFacts, disk: Disk) -> tuple[str, ...]:
    """Return evidence about what can be freed on the disk, and about its largest files."""
    lines = [
        "can be freed: " + _FREEABLE.get(each.rung, "{size}").format(size=human(each.size), files=each.files)
        for each in host.freeable
        if each.mount == disk.mount
    ]
    # Another file system below this one would be named with its own disk.
    below = [d.mount for d in (*host.disks, host.run) if d and d.mount != disk.mount and d.mount.startswith(disk.mount)]
    big = [e for e in host.large_files if e.path.startswith(disk.mount) and not e.path.startswith(tuple(below))]
    lines += [f"{human(e.size)} in {e.path}" for e in big[:8]]
    return tuple(lines)
