"""What of a run can be undone on a node: by its journal there, and by what its files and the objects of the API are now. Pure.

A repair is undone whole or not at all, for its files belong together.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Literal

from .. import registry
from .object_undo import ObjectChange

__all__ = [
    "CERTIFICATES",
    "Change",
    "FileChange",
    "Undo",
    "changes_of",
    "objects_of",
    "outlook",
    "repairs_of",
    "title_of",
    "undo_of",
    "with_etcd",
]

_NO_CHANGE = re.compile(r"((refused|failed|nothing left):|backup|created|snapshot|left) ")
_STARTED = re.compile(r"start(?:ed)? (\S+?)(?:\.service)?")
_OPPOSITE = {
    **{"enable": "disable", "disable": "enable", "mask": "unmask", "unmask": "mask"},
    **{"modprobe": "rmmod", "rmmod": "modprobe", "swapoff": "swapon", "try-restart": "try-restart"},
}
_OUTLOOK = {
    "always": "can be undone",
    "if_named": "can be undone on request",
    "never": "cannot be undone",
    "needless": "nothing to undo",
}
CERTIFICATES = "certs_renew"
_ONLY_BACKUPS = {CERTIFICATES, "kubelet_checkpoint"}  # 0.1.0 recorded nothing else of their changes
_OF_ETCD = "stops etcd"  # in the journal of a repair whose undo only does so for some of its files
_AN_UNDO = "run_undo"
_OF_OBJECTS = "object_undo"  # the part of an undo that changes objects of the API
_ADMINISTRATORS = "/clusterrolebindings/kubeadm:cluster-admins"
_RESTORE = ("etcd_quorum_restore", "etcd_member_replace")


@dataclass(frozen=True)
class Change:
    """A line of the journal."""

    kind: str
    text: str


@dataclass(frozen=True)
class FileChange:
    """A file that the run wrote or moved: fingerprints, "missing" where there is or was none."""

    now: str
    before: str
    written: str = ""  # by the run; empty: it only took the file away
    has_expired: bool = False  # a certificate in the earlier file


@dataclass(frozen=True)
class Undo:
    """What becomes as it was before the run."""

    back: tuple[str, ...] = ()  # files that get their earlier content, the one that was changed last first
    away: tuple[str, ...] = ()  # files that did not exist
    switches: tuple[str, ...] = ()  # of units, kernel modules and swap, the last change first: disable NAME, rmmod NAME
    settings: tuple[str, ...] = ()  # of the kernel, as KEY VALUE
    certificates: bool = False  # those of the control plane are put back as well, and proven like new ones
    host_name: str = ""
    etcd: tuple[str, ...] = ()  # control plane nodes whose etcd data from before a restore comes back
    addresses: tuple[str, ...] = ()  # that the node did not have, as ADDRESS/PREFIX INTERFACE
    modes: tuple[str, ...] = ()  # of private keys, as NOW|BEFORE|PATH
    objects: tuple[tuple[str, ObjectChange], ...] = ()  # of the API, by path; the one that was changed last comes first
    kinds: tuple[str, ...] = ()  # repairs that are undone
    kept: tuple[tuple[str, str], ...] = ()  # repairs that are not, and why
    running: tuple[str, ...] = ()  # services that the run started: to stop them would be an outage
    of_etcd: bool = False  # among the files are those that etcd runs from

    @property
    def may_stop_etcd(self) -> bool:
        """On a control plane node."""
        stops = self.of_etcd or any(_undoing(kind).stops for kind in self.kinds)
        return bool(self.back or self.away or self.addresses) and stops

    @property
    def kubelet(self) -> Literal["", "restart", "prove"]:
        """It reads its files only when it starts. Without a repair it need not be healthy: the operator was told, and has named it."""
        of_files = (kind for kind in self.kinds if kind in registry.KINDS and kind != "kubelet_start")
        if any(registry.KINDS[kind].phase == "kubelet" for kind in of_files):
            return "restart"
        return "prove" if _AN_UNDO in self.kinds else ""


def changes_of(journal: str) -> tuple[Change, ...]:
    """The journal of a run on a node: time, kind@host and text, with tabs between them."""
    rows = (line.split("\t", 2) for line in journal.splitlines())
    return tuple(Change(row[1].partition("@")[0], row[2]) for row in rows if len(row) == 3)


def title_of(kind: str) -> str:
    """What such a repair does, in a few words."""
    registry.load()
    text = registry.KINDS[kind].doc if kind in registry.KINDS else kind.replace("_", " ")
    return text[:1].lower() + text[1:].partition("\n")[0].rstrip(".")


def repairs_of(changes: Iterable[Change]) -> tuple[str, ...]:
    """The kinds of repair that changed something."""
    changes = tuple(changes)
    given_up = {change.kind for change in changes if change.text.startswith(("refused:", "failed:"))}
    return tuple(
        dict.fromkeys(
            change.kind
            for change in changes
            if not _NO_CHANGE.match(change.text)
            or (change.text.startswith("backup ") and change.kind in _ONLY_BACKUPS - given_up)
        )
    )


def outlook(kind: str, changes: Iterable[Change], is_kept: bool = False) -> str:
    """Whether this repair of a run can be undone, as long as its files are as it left them, in a few words.

    is_kept: undo_of is known to leave it as it is.
    """
    registry.load()
    if is_kept or _obstacle([change.text for change in changes if change.kind == kind], (), {}):
        return _OUTLOOK["never"]
    return _OUTLOOK["if_named" if kind == _RESTORE[0] else _undoing(kind).when]


def objects_of(changes: Iterable[Change]) -> tuple[str, ...]:
    """The paths of the objects of the API that were changed."""
    return tuple(dict.fromkeys(_path(change.text) for change in changes if change.text.startswith("object ")))


def undo_of(
    changes: Collection[Change],
    files: Mapping[str, FileChange],
    named: Collection[str] = (),
    objects: Mapping[str, ObjectChange] | None = None,
    needed: str = "",
) -> Undo:
    """files, objects: by path, all that the journal names. named: repairs that are undone although the node would lack something.

    needed: why the etcd member of this node must not stop; empty: it may.
    """
    registry.load()
    objects = objects or {}
    files = {**files, **{path: FileChange(*each.fingerprints) for path, each in objects.items()}}
    created = {change.text.removeprefix("created ") for change in changes if change.text.startswith("created /")}
    files = {path: replace(file, before="missing") if path in created else file for path, file in files.items()}
    kinds = [k for k in repairs_of(changes) if _undoing(k).when != "needless"]
    done = {kind: [change.text for change in changes if change.kind == kind] for kind in kinds}
    paths = {kind: [path for text in texts if (path := _path(text))] for kind, texts in done.items()}
    kept = {
        kind: why
        for kind in done
        if (why := _reason(kind, named, needed, done[kind]) or _obstacle(done[kind], paths[kind], files))
    }
    while more := {
        kind: f"{path} was also changed by a repair that is not undone"
        for kind in set(done) - set(kept)
        for path in paths[kind]
        if any(path in paths[other] for other in kept)
    }:
        kept |= more
    undone = [kind for kind in done if kind not in kept]
    differing = {kind: [p for p in dict.fromkeys(paths[kind]) if files[p].now != files[p].before] for kind in undone}
    due = dict.fromkeys(path for kind, found in differing.items() if kind != CERTIFICATES for path in found)
    others = [path for path in reversed(due) if path not in objects]
    texts = [text for kind in undone for text in done[kind]]
    return Undo(
        back=tuple(path for path in others if files[path].before != "missing"),
        away=tuple(path for path in others if files[path].before == "missing"),
        switches=tuple(dict.fromkeys(words for text in reversed(texts) if (words := _opposite(text)))),
        settings=tuple(
            f"{m[1]} {1 - int(m[2])}"
            for text in texts
            if (m := re.fullmatch(r"([a-z0-9_-]+\.[a-z0-9_.-]+) ([01])", text))
        ),
        certificates=bool(differing.get(CERTIFICATES)),
        host_name=next((m[1] for text in texts if (m := re.fullmatch(r"host name \S+, was (\S+)", text))), ""),
        addresses=tuple(f"{m[1]} {m[2]}" for text in texts if (m := re.fullmatch(r"address (\S+) dev (\S+)", text))),
        modes=tuple(
            f"{m[2]}|{m[3]}|{m[1]}" for text in texts if (m := re.fullmatch(r"mode (/.+) ([0-7]+), was ([0-7]+)", text))
        ),
        objects=tuple((path, objects[path]) for path in reversed(objects_of(changes)) if path in due),
        kinds=tuple(undone),
        kept=tuple((kind, kept[kind]) for kind in done if kind in kept),
        running=tuple(dict.fromkeys(m[1] for change in changes if (m := _STARTED.fullmatch(change.text)))),
        of_etcd=_OF_ETCD in texts,
    )


def with_etcd(undo: Undo, hosts: Iterable[str], why: str = "") -> Undo:
    """The same for a run that restored etcd: the members that it replaced are undone along with it, or it is not, and why."""
    kept = tuple(each for each in undo.kept if each[0] not in _RESTORE)
    if why:
        return replace(undo, kept=(*kept, (_RESTORE[0], why)))
    return replace(undo, kept=kept, etcd=tuple(hosts))


def _undoing(kind: str) -> registry.Undoing:
    if kind in registry.KINDS:
        return registry.KINDS[kind].undo
    if kind == _OF_OBJECTS:
        return registry.Undoing("never", "run the repair again, which asks for the consent that it needs")
    return registry.Undoing("always" if kind == _AN_UNDO else "needless")


def _reason(kind: str, named: Collection[str], needed: str, texts: Collection[str]) -> str:
    """Why this kind of repair is not undone."""
    undo = _undoing(kind)
    if needed and (undo.stops or _OF_ETCD in texts):
        return needed
    if undo.when == "if_named" and kind not in named and "all" not in named:
        return f"{undo.why}; to undo it anyway, name {kind} in kuberevive_undo"
    return undo.why if undo.when == "never" else ""


def _path(text: str) -> str:
    """The file or the object that this line of a journal is about."""
    word, __, path = text.partition(" ")
    return path if word in ("put", "backup", "object") else ""


def _opposite(text: str) -> str:
    word, __, name = text.partition(" ")
    return f"{_OPPOSITE[word]} {name}" if word in _OPPOSITE else ""


def _obstacle(texts: Collection[str], paths: Iterable[str], files: Mapping[str, FileChange]) -> str:
    """Why these files cannot be as before; empty: they can."""
    if any(text.startswith("swapon ") for text in texts):
        return "it has enabled swap: run the repair again, which checks that the swapped pages fit into memory"
    if any(text.startswith(("held ", "returned ")) for text in texts):
        return (
            "it has moved etcd data or kept a member from starting: run the repair again, which checks that data first"
        )
    if name := next((text.removeprefix("unusable ") for text in texts if text.startswith("unusable ")), ""):
        return f"the earlier certificate {name} was missing, damaged or not accepted"
    for path in paths:
        file = files.get(path)
        if file is None:
            return f"it is unknown what {path} is now"
        if file.before == "missing" and f"backup {path}" in texts:
            return f"the backup of {path} is gone"
        if file.now == file.before:
            continue
        if path.endswith(_ADMINISTRATORS):
            return "without kubeadm:cluster-admins, admin.conf would lose its rights, and it may be the only credential"
        if file.now != (file.written or "missing"):
            return f"{path} was changed after this run"
        if file.has_expired:
            return f"the earlier certificate in {path} has expired, or expires within a day"
    return ""
