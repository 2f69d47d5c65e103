"""Which files are freed on a disk that is short of space or inodes, in which order, and which need consent. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from typing import NamedTuple

from ..._diagnose.common.node_gates import is_critical, is_out_of_inodes
from ..._diagnose.common.sizes import human
from ..._inspect.host.host import Disk, HostFacts
from ..._inspect.host.reclaimable import Candidate
from ..registry import Refuse

__all__ = ["Choice", "Need", "Pick", "choose", "series_of"]

_WRITABLE = 100 * 1024**2  # bytes, with which programs can write again
# The most that goes without consent of an application's files, on a disk of any size: of those that have filled the
# disk, and of others. If the finding takes more, the step only lets programs write again.
_OF_CULPRIT, _UNASKED = 16 * 1024**3, 1024**3  # bytes
_UNASKED_INODES = 20_000
_MARGIN = 256 * 1024**2  # bytes at most
# A log or a series of files with this share of the disk has helped to fill it.
_CAUSE = 0.10
# With this share it has filled the disk, unless a file that must stay is larger.
_CULPRIT = 0.25
_ROOT_RESERVE = 0.05  # the default of mke2fs
_LOGS = "/var/log/"
_ROTATION = r"(?:[.-]\d[\dT_.:-]*|\.old)?(?:\.(?:gz|xz|bz2|zst))?"
_PLANE = "etcd|kube-apiserver|kube-controller-manager|kube-scheduler|kube-proxy"
_DAEMON = f"{_PLANE}|kubelet|containerd|dockerd?|crio"
_SHIPPER = "fluentd|fluent-bit|td-agent|filebeat"
# The logs of the kubelet, the runtime and the control plane, below _LOGS.
_OWN_LOG = re.compile(
    rf"(?:(?:kubernetes|{_DAEMON})/)?(?:{_DAEMON})\.log{_ROTATION}|pods/kube-system_({_PLANE})-[^/]+/\1/[^/]+"
)
# The site's logs in which the system and log shippers only tell of their own work, and those of pods, which the kubelet
# rotates away.
_KNOWN_LOG = re.compile(
    rf"(?:syslog|messages|debug|(?:kern|daemon|user)\.log|(?:(?:{_SHIPPER})/)?(?:{_SHIPPER})\.log){_ROTATION}"
    r"|pods/.+|.*/lib/docker/containers/.+"
)
_SECURITY = ("security", "archive")
_HISTORY = ("rotated", "recent")


@dataclass(frozen=True)
class Need:
    """What one disk lacks. All amounts count bytes, or else inodes."""

    host: HostFacts
    disk: Disk
    # What should be free afterwards; 0 if only logs cause DiskPressure.
    target: int
    # The logs that cause DiskPressure.
    pressing: tuple[Candidate, ...] = ()
    of_inodes: bool = False
    # The room that replacing a lost etcd member takes.
    for_etcd: int = 0

    @property
    def size(self) -> int:
        """Return how much the disk has in all."""
        return self.disk.inodes if self.of_inodes else self.disk.size

    @property
    def free(self) -> int:
        """Return how much is free now."""
        return self.disk.inodes_free if self.of_inodes else self.disk.free

    @property
    def is_full(self) -> bool:
        """Tell whether writes fail, or will within minutes."""
        return is_out_of_inodes(self.disk) if self.of_inodes else is_critical(self.disk)

    @property
    def enough(self) -> int:
        """Return how much must be free for the finding to end."""
        if self.of_inodes:
            return self.size // 50 + 1
        return max(self.size // 10 + 1, _WRITABLE) if self.target else 0

    @property
    def usable(self) -> int:
        """Return how much should be free so that programs can write for a while."""
        if self.of_inodes:
            return min(self.enough, _UNASKED_INODES)
        return min(self.target, 2 * max(self.size // 50, _WRITABLE), _UNASKED)

    @property
    def mail_inodes(self) -> int:
        """Return the inodes that packing the mail queue frees."""
        return self._counted("mail") if self.of_inodes else 0

    @property
    def is_unsearched(self) -> bool:
        """Tell whether the probe had no time to find all files."""
        return self._counted("unfinished") > 0

    @property
    def has_more(self) -> bool:
        """Tell whether the probe has not listed all files that could be freed."""
        found = sum(kind.files for kind in self.host.freeable if kind.mount == self.disk.mount and kind.rung != "mail")
        return self.is_unsearched or found > sum(file.mount == self.disk.mount for file in self.host.candidates)

    @property
    def owed(self) -> int:
        """Return the freed bytes that may go back to root's reserve before df shows any as free."""
        if self.of_inodes or self.disk.free or not self.disk.fstype.startswith("ext"):
            return 0
        return max(0, int(self.size * _ROOT_RESERVE) - self.disk.reserve)

    @cached_property
    def files(self) -> tuple[Candidate, ...]:
        """Return the files that could be freed: the oldest first, and then the live logs, the largest first."""
        listed = (file for file in self.host.candidates if file.mount == self.disk.mount and self.target)
        files = {file.path: file for file in (*listed, *self.pressing) if not (self.of_inodes and file.is_live)}
        return tuple(sorted(files.values(), key=_by_age))

    @cached_property
    def causes(self) -> list[list[Candidate]]:
        """Return the logs and the series of files that have filled the disk, the largest first."""
        series: dict[str, list[Candidate]] = {}
        for file in self.files:
            series.setdefault(series_of(file), []).append(file)
        large = (files for files in series.values() if self.weight(files) >= _CAUSE * self.size)
        return sorted(large, key=self.weight, reverse=True)

    def weight(self, files: Iterable[Candidate]) -> int:
        """Return how much these files take."""
        return sum(1 if self.of_inodes else file.size for file in files)

    def _counted(self, level: str) -> int:
        return sum(kind.files for kind in self.host.freeable if (kind.mount, kind.rung) == (self.disk.mount, level))


@dataclass(frozen=True)
class Pick:
    """A file that a step frees."""

    file: Candidate
    # The file stays if so much is free when its turn comes; with 0, it goes in any case.
    until: int
    # The file is only needed if root's reserve takes what the others have freed.
    is_spare: bool = False


@dataclass(frozen=True)
class Choice:
    """What a step frees for one need, in this order."""

    need: Need
    picks: tuple[Pick, ...]
    # It takes more of an application's files than a full disk justifies.
    is_large: bool = False

    @property
    def gain(self) -> int:
        """Return how much the step is expected to free."""
        return self.need.mail_inodes + self.need.weight(pick.file for pick in self.picks if not pick.is_spare)

    @property
    def asked(self) -> tuple[Candidate, ...]:
        """Return the files that need consent: the site's, but on a full disk only security logs and large amounts."""
        files = [pick.file for pick in self.picks]
        if not self.need.is_full:
            return tuple(file for file in files if not _is_own(file))
        return tuple(file for file in files if file.rung in _SECURITY or (self.is_large and _is_of_application(file)))

    @property
    def is_enough(self) -> bool:
        """Tell whether the finding is expected to end."""
        return self.need.free + self.gain >= self.need.enough

    @property
    def least(self) -> int:
        """Return how much must be free afterwards for the step to be worth its files."""
        if not self.need.is_full:
            return self.need.enough
        if self.need.has_more:
            return 0
        return self.need.usable if self.need.of_inodes else _WRITABLE


class _Group(NamedTuple):
    """Files that go one after the other."""

    files: Iterable[Candidate]
    # As in Pick.
    until: int
    # The files go a little further than needed, so that the next writes do not bring the finding back.
    margin: int = 0


def series_of(file: Candidate) -> str:
    """Return a pattern for the file and its likes, such as the other rotations of its log. A live log stands alone."""
    folder, __, name = file.path.rpartition("/")
    if file.is_live:
        return file.path
    if file.rung not in (*_HISTORY, "archive"):
        return f"{folder.rpartition('/')[0] if folder.rpartition('/')[2][:1].isdigit() else folder}/*"
    return f"{folder}/{re.sub(r'[._-]*[0-9.].*', '', name)}*"


def choose(need: Need, is_allowed: bool) -> Choice:
    """Choose the least that ends the finding, or else the least that makes a full disk usable. Or raise Refuse."""
    if need.is_full:
        return _when_full(need, is_allowed)
    causes = need.pressing or [files[0] for files in need.causes if files[0].is_live]
    if held := next((file for file in causes if file.holder), None):
        raise Refuse(
            f"{held.path} ({human(held.size)}) is not emptied, because {held.holder} has it open: rotate the log, or "
            "stop that program"
        )
    own = [_Group(need.pressing, 0), _Group([file for file in need.files if _is_own(file)], need.target)]
    for order in (own, [*own, *_order(need, need.target)]):
        if (choice := _choose_files(need, order)).is_enough:
            return choice
    raise _in_vain(need, choice)


def _when_full(need: Need, is_allowed: bool) -> Choice:
    """Choose for a full disk. A question must not delay a repair that needs none, but a consent spares other files."""
    whole = list(_order(need, need.target))
    choice = _weighed(_choose_files(need, whole, may_ask=is_allowed))
    if is_allowed or not choice.is_large:
        if choice.is_enough:
            return choice
        if need.has_more and (choice.picks or need.of_inodes):
            return choice  # the next run lists further files
    usable = list(_order(need, need.usable))
    lesser, asking = _choose_files(need, usable, may_ask=False), _weighed(_choose_files(need, whole))
    for other in (lesser, asking if asking.is_enough else _choose_files(need, usable)):
        if other.picks and need.free + other.gain >= other.least:
            return other
    raise _in_vain(need, choice)


def _weighed(choice: Choice) -> Choice:
    """Return the choice with is_large set. The last file of each kind does not count, because a file goes whole."""
    need = choice.need
    files = [pick.file for pick in choice.picks if _is_of_application(pick.file) and not pick.is_spare]
    if need.of_inodes:
        return replace(choice, is_large=len(files) > _UNASKED_INODES)
    culprit = {file.path for file in need.causes[0]} if need.causes and _is_culprit(need, need.causes[0]) else set()
    of_culprit = [file for file in files if file.path in culprit]
    others = [file for file in files if file.path not in culprit]
    excess = max(need.weight(of_culprit[:-1]) - _OF_CULPRIT, need.weight(others[:-1]) - _UNASKED)
    return replace(choice, is_large=excess > need.for_etcd)


def _order(need: Need, target: int) -> Iterator[_Group]:
    """Yield the groups of files in the order in which they go.

    Only caches, the culprit and known logs go until the target. The site's other files go until the finding ends, and
    a lost etcd member can be replaced.
    """
    files, causes = need.files, need.causes
    yield _Group(need.pressing, 0)
    ends = min(target, need.enough + need.for_etcd)
    margin = min(need.size // 200, _MARGIN, target - ends)
    yield _Group([file for file in files if file.rung == "package"], target)
    if causes and _is_culprit(need, causes[0]):
        yield _Group(causes[0], target)
    yield _Group([series[0] for series in causes if series[0].is_live], ends, margin)
    yield _Group([file for file in files if _is_known(file)], target)
    yield _Group(sorted((file for series in causes for file in series), key=_by_age), ends, margin)
    for levels in (_HISTORY, ("system",), ("coredump",), ("record",), _SECURITY):
        yield _Group([file for file in files if file.rung in levels], ends, margin)


def _choose_files(need: Need, order: Iterable[_Group], *, may_ask: bool = True) -> Choice:
    """Take the files of each group until its room is reached."""
    picks: dict[str, Pick] = {}
    free = need.free + need.mail_inodes
    for files, until, margin in order:
        if until and free - need.owed >= until:
            continue
        for file in files:
            if until and free - need.owed >= until + margin:
                break
            if not (file.holder or file.path in picks) and (may_ask or file.rung not in _SECURITY):
                picks[file.path] = Pick(file, until + margin, is_spare=0 < until + margin <= free)
                free += need.weight([file])
    return Choice(need, tuple(picks.values()))


def _by_age(file: Candidate) -> tuple[bool, int, int, str]:
    """Return the sort key of a file. Of two rotations of the same second, the higher number is the older one."""
    number = re.search(r"\.([0-9]{1,3})(?:\.[a-z]\w+)?$", file.path) if file.rung in _HISTORY else None
    return file.is_live, -file.size if file.is_live else file.written, -int(number[1]) if number else 0, file.path


def _is_own(file: Candidate) -> bool:
    return file.rung not in _SECURITY and bool(_OWN_LOG.fullmatch(file.path.removeprefix(_LOGS)))


def _is_known(file: Candidate) -> bool:
    is_listed = file.rung == "journal" or _is_own(file) or bool(_KNOWN_LOG.fullmatch(file.path.removeprefix(_LOGS)))
    return is_listed and file.rung not in _SECURITY


def _is_of_application(file: Candidate) -> bool:
    return file.rung != "package" and not _is_known(file)


def _is_culprit(need: Need, series: list[Candidate]) -> bool:
    """Tell whether these files have filled the disk, and not a file that must stay, such as a database's dump."""
    paths = {file.path for file in need.files if not file.holder}
    staying = (file.size for file in need.host.large_files if file.path not in paths and not need.of_inodes)
    return need.weight(series) >= max([_CULPRIT * need.size, *staying])


def _in_vain(need: Need, choice: Choice) -> Refuse:
    """Return the refusal for a disk that this choice would not help, with what takes its room."""
    host, mount = need.host, need.disk.mount
    if need.is_unsearched:
        return Refuse(
            f"the search for files that may be freed on {mount} took too long: run again, or give it more time with "
            "-e kuberevive_time_factor=3",
            later=True,
        )
    holders = {file.path: f" (open in {file.holder})" for file in need.files if file.holder}
    big = [
        f"{human(file.size)} in {file.path}{holders.get(file.path, '')}"
        for file in host.large_files
        if file.path.startswith(mount)
    ]
    crowds = [f"{c.files} files in {c.path}" for c in host.crowded_directories if c.path.startswith(mount)]
    where = ", ".join(((crowds or big) if need.of_inodes else (big or crowds))[:5])
    return Refuse(
        f"{'too little' if choice.gain else 'nothing'} on {mount} is safe to remove; largest: "
        f"{where or 'no large files were found within the time limit of the probe'}"
    )
