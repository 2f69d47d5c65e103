"""Checks that file systems are mounted, writable and intact."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timezone

from ..._inspect.excerpt import excerpt
from ..._inspect.host.host import HostFacts, MissingMount
from ...model import Cluster, Node, facts_of
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, Ok, Verdict, check
from ..common.file_systems import FSCK, disk_lines, stopped_by_corruption
from ..common.node_gates import _vital
from .merging import merge_verdicts

__all__: list[str] = []


@check(
    "host.readonly_root",
    headline="a file system has become read-only",
    on="machines",
    needs=("host",),
    at_boot="stays",
    vital="it is unknown whether a disk is mounted read-only; if it is, nothing can be written to it",
    runbooks=("read-only-file-system",),
    advice=Advice("check the disk, and reboot with fsck", "journalctl -k -p warning -n 40 --no-pager"),
)
def _read_only(node: Node, cluster: Cluster) -> Verdict:
    """The kernel has mounted a file system read-only.

    Repair: reported only.
    """
    host = facts_of(node, HostFacts)
    return merge_verdicts(_read_only_disks(host)) if host.disks else CouldNotTell("df did not answer")


def _read_only_disks(host: HostFacts) -> Iterator[Verdict]:
    for disk in host.disks:
        if not disk.read_only or disk.mount in host.fstab_read_only:
            continue
        errors = disk_lines(host.kernel, disk, "kernel_io_error", "kernel_file_system_error")[-5:]
        yield Found(
            "critical",
            f"{disk.mount} is mounted read-only, so this node cannot be repaired: check the disk, run fsck and reboot",
            (f"{disk.mount} ({disk.device}, {disk.fstype}) contains {', '.join(disk.holds)}", *errors),
        )


@check(
    "host.filesystem_corrupted",
    headline="a file system is corrupted",
    on="machines",
    needs=("host",),
    at_boot="risk",
    explained_by=("host.readonly_root",),
    runbooks=("read-only-file-system",),
    advice=(
        Advice(
            "save what {mount} has; then unmount it and run {repair_tool} on {device}, or reboot with "
            "fsck.mode=force if it is in use",
            "journalctl -k -p warning -n 40 --no-pager",
        ),
        Advice("save the data, and run fsck from a rescue system", "journalctl -k -p warning -n 40 --no-pager"),
    ),
    why_manual="fsck may drop files, and needs the file system unmounted",
)
def _corrupted(node: Node, cluster: Cluster) -> Verdict:
    """A file system is corrupted. Critical if a component or the start of pods fails at it; a warning if ext4 has only
    recorded errors.

    Repair: reported only: run fsck.
    """
    damaged = [disk for disk in facts_of(node, HostFacts).disks if disk.errors]
    stopped = stopped_by_corruption(node)
    if not damaged and not stopped:
        return Ok()
    which = " and ".join(disk.mount for disk in damaged)
    evidence = (
        *(
            f"{d.device}: {d.errors} errors, the last at {datetime.fromtimestamp(d.last_error, timezone.utc):%F %T} UTC"
            for d in damaged
        ),
        *(f"{name}: {excerpt(line)}" for name, line in stopped.items()),
    )
    what = f"the file system on {which}" if which else "a file system"
    values: dict[str, str] = {}
    if damaged:
        tool = "xfs_repair" if damaged[0].fstype == "xfs" else "fsck"
        values = {"mount": damaged[0].mount, "device": damaged[0].device, "repair_tool": tool}
    return Found("critical" if stopped else "warning", f"{what} is corrupted: {FSCK}", evidence, values=values)


@check(
    "host.mount_missing",
    headline="a file system is not mounted",
    on="machines",
    needs=("host",),
    at_boot="stays",
    runbooks=("a-file-system-is-not-mounted",),
    advice=(
        Advice(
            "attach {device}, make sure that no program writes below {mount}, and mount it there",
            "lsblk -f; ls -la {mount}",
        ),
        Advice("attach and mount the file system that the problem names", "findmnt --verify"),
    ),
    why_manual="a mount would hide whatever was written below it since",
)
def _mounts(node: Node, cluster: Cluster) -> Verdict:
    """A file system of /etc/fstab is not mounted, or a mount unit, dataset or earlier mount with data of Kubernetes.

    Repair: reported only; nothing below it is changed, and etcd is kept stopped.
    """
    host = facts_of(node, HostFacts)
    return merge_verdicts(_absent(host)) if host.disks else CouldNotTell("df did not answer")


def _absent(host: HostFacts) -> Iterator[Verdict]:
    """Yield a finding for each expected mount that is missing."""
    for mount in host.absent_mounts:
        vital = _vital(host, mount.mount)
        consequence = "the data of this node is not there, so the node is not changed" if vital else ""
        yield Found(
            "critical" if vital else "warning",
            _unmounted(mount) + (f"; {consequence}" if consequence else ""),
            (f"{mount.source}: {mount.device} on {mount.mount} type {mount.fstype or 'unknown'}",),
            values={"mount": mount.mount, "device": mount.device},
        )


def _unmounted(mount: MissingMount) -> str:
    """Describe a missing mount, and name the source that expects it."""
    if mount.source == "/etc/fstab":
        return f"{mount.mount} is in /etc/fstab, but not mounted"
    return f"{mount.mount} is not mounted; according to {mount.source}, {mount.device} should be mounted there"
