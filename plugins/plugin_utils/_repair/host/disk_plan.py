"""The repair of a full disk: the plan shows the files that disk_choice.py chooses, and the node frees no others."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import TypedDict

from ..._diagnose.common.file_systems import disk_with
from ..._diagnose.common.node_gates import is_critical, is_low, lacks_inodes
from ..._diagnose.common.sizes import human
from ..._diagnose.scheduling.pressure import pressing_logs
from ..._diagnose.views import etcd_membership
from ..._inspect.host.host import Disk, HostFacts
from ..._inspect.host.reclaimable import Candidate
from ...model import LAYERS, Cluster, Finding, Node, facts_of
from ..file_change import FileChange
from ..registry import Case, Planned, Refuse, StepKind, Undoing
from .disk_choice import Choice, Need, choose, series_of

__all__: list[str] = []

_CONSENT = "host.delete_files"
# Enough that the kubelet neither evicts pods (10 %) nor collects images (15 %).
_TARGET_SHARE = 0.15
_TARGET_BYTES = 2 * 1024**3
_ETCD_LOG = 512 * 1024**2  # bytes, as in etcd_member.sh
# Bytes that a freed node may write before its etcd member is replaced, which must not cross the kubelet's threshold.
_MEANWHILE = 128 * 1024**2
_BACKUPS = "/var/lib/kuberevive"
_INODES_SHARE = 0.10
_NAMED = 4  # files, or series of files, in a title
_SINGLY = 200  # files that a yes covers one by one; more would not fit on a command line


class _DiskArgs(TypedDict):
    # mount -> bytes and inodes that may be freed
    estimates: dict[str, list[int]]
    # the logs that cause DiskPressure
    blamed: list[str]
    # all files that may go, as disk_space.sh describes them
    files: list[str]


def _needs(node: Node, cluster: Cluster) -> list[Need]:
    host, found = facts_of(node, HostFacts), []
    for disk in host.disks:
        logs, is_short = pressing_logs(node, disk), is_critical(disk) or is_low(disk)
        if logs or is_short:
            for_etcd = _bytes_for_etcd(node, cluster, disk)
            found.append(Need(host, disk, _target(disk, for_etcd) if is_short else 0, logs, for_etcd=for_etcd))
        if lacks_inodes(disk):
            found.append(Need(host, disk, int(disk.inodes * _INODES_SHARE), of_inodes=True))
    return [need for need in found if not need.disk.read_only]


def _plan_disk(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[_DiskArgs]:
    is_allowed = _CONSENT in cluster.allow
    chosen: list[Choice] = []
    refusals: list[Refuse] = []
    for need in _needs(node, cluster):
        try:
            chosen.append(choose(need, is_allowed))
        except Refuse as no:
            refusals.append(no)
    # A question about one disk does not hold up the repair of another.
    chosen = [choice for choice in chosen if is_allowed or not choice.asked] or chosen
    if not chosen:
        reason = "; ".join(no.reason for no in refusals) or "no disk is low on space any more"
        raise Refuse(reason, later=any(no.later for no in refusals))
    title = f"free {', '.join(map(_worded, chosen))}"
    is_asked = any(choice.asked for choice in chosen)
    if is_asked and not is_allowed:
        diff = tuple(_listed([pick.file for choice in chosen for pick in choice.picks]))
        raise Refuse(f"{title}: this needs consent, because somebody may still need these files", _CONSENT, diff=diff)
    estimates = {choice.need.disk.mount: [0, 0] for choice in chosen}
    for choice in chosen:
        estimates[choice.need.disk.mount][choice.need.of_inodes] += choice.gain
    args: _DiskArgs = {
        "estimates": estimates,
        "blamed": [log.path for choice in chosen for log in choice.need.pressing],
        "files": [
            f"{number}\t{pick.until}\t{pick.file.size}\t{pick.file.written}\t{pick.file.rung}\t{pick.file.path}"
            for number, choice in enumerate(chosen, 1)
            for pick in choice.picks
        ],
    }
    sh: dict[str, object] = {"wants": [_wanted(choice) for choice in chosen]}
    if node.etcd is not None and node.etcd.unit and etcd_membership.may_start_empty(cluster, node.name):
        sh["stop"] = node.etcd.unit  # only the full disk keeps systemd from starting it without its data
    return Planned(title, args, _CONSENT if is_asked else "", sh=sh)


def _listed(files: Sequence[Candidate]) -> Iterator[str]:
    """Yield the question's line for each file. A heading makes one item of very many files (see binding.py)."""
    if len(files) > _SINGLY:
        yield f"{len(files)} files:"
    yield from sorted({f"- {file.path}" for file in files})


def _worded(choice: Choice) -> str:
    """Return the part of the step's title about one disk."""
    need = choice.need
    parts = ["pack the mail queue"] if _packs_mail(need) else []
    if files := [pick.file for pick in choice.picks if not pick.is_spare]:
        parts.append(_named(files))
    if spares := [pick.file for pick in choice.picks if pick.is_spare]:
        parts.append(f"if needed, also {_named(spares)}")
    amount = f"{choice.gain} inodes" if need.of_inodes else human(choice.gain)
    text = f"{f'about {amount}' if choice.gain else 'inodes'} on {need.disk.mount} ({'; '.join(parts)})"
    return text if choice.is_enough or need.is_unsearched else f"{text}, which is not enough"


def _named(files: Sequence[Candidate]) -> str:
    """Name a few files, or else count them by series, in the order in which they go."""
    if len(files) <= _NAMED:
        return ", ".join(file.path for file in files)
    series: dict[str, list[str]] = {}
    for file in files:
        series.setdefault(series_of(file), []).append(file.path)
    names = [paths[0] if len(paths) == 1 else f"{len(paths)} of {pattern}" for pattern, paths in series.items()]
    rest = sum(map(len, list(series.values())[_NAMED:]))
    return ", ".join(names[:_NAMED]) + (f" and {rest} more" if rest else "")


def _packs_mail(need: Need) -> bool:
    """Tell whether the step packs the mail queue, which loses nothing: also if the probe had no time to count it."""
    return need.of_inodes and (need.mail_inodes > 0 or need.is_unsearched)


def _wanted(choice: Choice) -> str:
    """Return the disk's line of KR_ARG_WANTS."""
    need = choice.need
    unit, mail = "inodes" if need.of_inodes else "bytes", need.target if _packs_mail(need) else 0
    return f"{unit} {choice.least} {need.enough} {mail} {need.disk.mount}"


def _can_free(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether a writable disk is full, or is low and has files that could be removed."""
    mounts = {kind.mount for kind in facts_of(node, HostFacts).freeable}
    return any(
        need.pressing or need.is_full or need.disk.mount in mounts
        for need in _needs(node, cluster)
        if not need.of_inodes
    )


def _target(disk: Disk, for_etcd: int) -> int:
    """Return how many bytes should be free on the disk after the repair."""
    usual = int(min(max(disk.size * _TARGET_SHARE, _TARGET_BYTES), disk.size * 0.5))
    if not for_etcd:
        return usual
    return max(usual, int(disk.size * _TARGET_SHARE) + for_etcd + _MEANWHILE)


def _bytes_for_etcd(node: Node, cluster: Cluster, disk: Disk) -> int:
    """Return the bytes that replacing a lost etcd member needs on this disk.

    The lost member needs room for its database and log; a peer for a snapshot, and twice that to spare.
    """
    masters = cluster.etcd_hosts if cluster.is_etcd_host(node) else ()
    lost = [m.name for m in masters if etcd_membership.condition(m, cluster).state in etcd_membership.LOST]
    if not lost or node.etcd is None:
        return 0
    size = max(m.etcd.db_size for m in masters if m.etcd is not None)
    if node.name in lost:
        return size + _ETCD_LOG if disk == disk_with(node, node.etcd.data_dir) else 0
    return 3 * size if disk == disk_with(node, _BACKUPS) else 0


def _effect_disk(node: Node, args: _DiskArgs) -> Node:
    host = facts_of(node, HostFacts)
    gains = args["estimates"]
    disks = tuple(_freed(disk, *gains.get(disk.mount, (0, 0))) for disk in host.disks)
    # If a disk is still low afterwards, nothing removable is left on it, except what the probe had no time to count.
    freeable = tuple(f for f in host.freeable if f.mount not in gains or f.rung == "unfinished")
    files = tuple(each for each in host.candidates if each.mount not in gains)
    node = replace(node, host=replace(host, disks=disks, freeable=freeable, candidates=files))
    if node.kubelet is None or not args["blamed"]:
        return node
    needs = node.kubelet.needs
    freed = {line.rpartition("\t")[2] for line in args["files"]}
    logs = tuple(log for log in needs.pods.placement.overgrown if log.path not in freed)
    pods = replace(needs.pods, placement=replace(needs.pods.placement, overgrown=logs))
    return replace(node, kubelet=replace(node.kubelet, needs=replace(needs, pods=pods)))


def _freed(disk: Disk, size: int, files: int) -> Disk:
    """Predict the disk's facts after that many bytes and inodes have been freed."""
    return replace(disk, free=disk.free + size, inodes_free=min(disk.inodes, disk.inodes_free + files))


def _files(args: _DiskArgs) -> Iterator[FileChange]:
    for row in args["files"]:
        yield FileChange(row.split("\t", 5)[5], "is deleted or emptied if its space is needed; no copy is kept")


StepKind[_DiskArgs](
    "disk_space",
    "host",
    10,
    _plan_disk,
    _effect_disk,
    answers=("host.inodes_exhausted", Case("host.disk_full", when=_can_free)),
    free="takes the logs of Kubernetes, and other files only as far as a full disk needs that now",
    scripts="disk_space.sh",
    urgent="always",
    may_fail=True,  # a disk that stays low may still have room for the other repairs, and each of them checks that
    touches=LAYERS,
    limit=1200,
    files=_files,
    undo=Undoing("never", "the files that it removed were not saved"),
    doc="""Free space on a full disk.

The plan lists the files, and the node frees no others. On a full disk, package caches go first, then the logs that
have filled it, then the logs of the system and of pods, until the target is reached. Other files of the site go only
until the finding ends, the oldest first. If an etcd member is lost, its replacement gets the room that it needs.
Under DiskPressure on a disk that has room, only the logs that the finding names are emptied.

A disk is full below 100 MB or 1,000 inodes. On any other disk, only logs of the kubelet, the runtime and the control
plane go without the consent C(host.delete_files). Security logs always need it, and so do gigabytes of an application's
files. Nothing is deleted unless that can help, and the step fails if the finding stays.

The result lists every file with its size. Only files are removed, never directories.

Never touches images, volumes, data of pods, the storage of the container runtime, etcd data, audit logs, or the
buffers of log shippers.
""",
).register()
