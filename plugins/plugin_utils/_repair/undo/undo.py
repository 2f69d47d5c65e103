"""Decides what can be undone of a run on a node, by its journal and the current files and API objects. Pure.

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
    "of_trial",
    "outlook",
    "repairs_of",
    "title_of",
    "undo_of",
    "with_etcd",
]

_NO_CHANGE = re.compile(r"((refused|failed|nothing left):|backup|created|snapshot|left|trial) ")
_STARTED = re.compile(r"start(?:ed)? (\S+?)(?:\.service)?")
# A line without the earlier value is of a switch.
_SETTING = re.compile(r"([a-z0-9_-]+\.[a-z0-9_.-]+) ([01]|-?\d+(?=, was ))(?:, was (-?\d+))?")
_OPPOSITE = {
    **{"enable": "disable", "disable": "enable", "mask": "unmask", "unmask": "mask"},
    **{"modprobe": "rmmod", "rmmod": "modprobe", "swapoff": "swapon", "try-restart": "try-restart"},
    "restart-in-pod": "restart-in-pod",
    "stop-holder": "start",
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
_OTHER = "outside_the_trial"  # stands for all that a run did besides one trial
_OPENED_PORTS = "firewall_open"  # only in the journals of 1.3.0 and earlier
_ADMINISTRATORS = "/clusterrolebindings/kubeadm:cluster-admins"
_WITHOUT_FILES = ("kubelet_start", "bridge_address")  # in the phase of the kubelet
_HOLDER = re.compile(r"leftover (move_path|rename_container) (\S+) (\S+)")
_ENDED = re.compile(r"end (\S* \(PID \d+\))")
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
    # What the run wrote; empty if it only took the file away.
    written: str = ""
    # Whether a certificate in the earlier file has expired, or expires within a day.
    has_expired: bool = False


@dataclass(frozen=True)
class Undo:
    """The changes that undo a run on one node, and the repairs that stay."""

    # Files that get their earlier content, in reverse order of their changes.
    back: tuple[str, ...] = ()
    # Files to remove, because they did not exist before.
    away: tuple[str, ...] = ()
    # Commands for units, kernel modules and swap, the last change first: "disable NAME", "rmmod NAME".
    switches: tuple[str, ...] = ()
    # Kernel settings, as KEY VALUE.
    settings: tuple[str, ...] = ()
    # Whether the control plane's certificates are restored, and verified like new ones.
    certificates: bool = False
    host_name: str = ""
    # Control plane nodes whose etcd data from before a restore comes back.
    etcd: tuple[str, ...] = ()
    # Addresses to remove, as ADDRESS/PREFIX INTERFACE.
    addresses: tuple[str, ...] = ()
    # Changes of the kernel's network, the last one first, as packet_path.sh takes them back.
    kernel: tuple[str, ...] = ()
    # What takes new rules out of a firewall, the last one first, as firewall_close.sh runs it.
    firewall: tuple[str, ...] = ()
    # Leftovers to put back, the last one first, each as the removal of holder_remove.sh, its target and its "earlier".
    holders: tuple[tuple[str, ...], ...] = ()
    # Processes that an undone repair has ended.
    ended: tuple[str, ...] = ()
    # File modes of private keys, as NOW|BEFORE|PATH.
    modes: tuple[str, ...] = ()
    # API objects with their paths, the last changed first.
    objects: tuple[tuple[str, ObjectChange], ...] = ()
    # Repairs that are undone.
    kinds: tuple[str, ...] = ()
    # Repairs that are not undone, each with the reason.
    kept: tuple[tuple[str, str], ...] = ()
    # Services that the run started: to stop them would be an outage.
    running: tuple[str, ...] = ()
    # Whether etcd runs from some of the files.
    of_etcd: bool = False

    @property
    def may_stop_etcd(self) -> bool:
        """Return whether this undo may stop the node's etcd member, if it has one."""
        stops = self.of_etcd or any(_undoing(kind).stops for kind in self.kinds)
        return bool(self.back or self.away or self.addresses) and stops

    @property
    def kubelet(self) -> Literal["", "restart", "prove"]:
        """Return whether to restart the kubelet ("restart"), to verify its health as well ("prove"), or neither.

        The kubelet reads its files only at its start. It need not be healthy once its repair is undone: the operator
        was warned, and has named that repair.
        """
        of_files = (kind for kind in self.kinds if kind in registry.KINDS and kind not in _WITHOUT_FILES)
        if any(registry.KINDS[kind].phase == "kubelet" for kind in of_files):
            return "restart"
        return "prove" if _AN_UNDO in self.kinds else ""


def changes_of(journal: str) -> tuple[Change, ...]:
    """Parse a run's journal, whose lines have the time, kind@host and a text, separated by tabs."""
    rows = (line.split("\t", 2) for line in journal.splitlines())
    return tuple(Change(row[1].partition("@")[0], row[2]) for row in rows if len(row) == 3)


def of_trial(journal: str, name: str) -> str:
    """Return the journal with only this trial's changes (trial_mark.sh), and the files and objects of the others.

    A file that an earlier trial has changed and taken back was saved by that trial, so its backup counts for this one.
    """
    rows = [row for line in journal.splitlines() if len(row := line.split("\t", 2)) == 3]
    texts = [text for __, __, text in rows]
    if f"trial {name} open" not in texts:
        return ""
    first = texts.index(f"trial {name} open")
    step, in_vain = rows[first][1], set[int]()
    for last, text in enumerate(texts[:first]):
        if (found := re.fullmatch(r"(trial \S+) back", text)) and f"{found[1]} open" in texts:
            began = texts.index(f"{found[1]} open")
            in_vain |= {number for number in range(began, last) if rows[number][1] == rows[last][1]}
    saved = _saved_first(text for __, who, text in rows[first:] if who == step)
    kept = []
    for number, (time, who, text) in enumerate(rows):
        if number < first and text.partition(" ")[2] in saved:
            continue
        if text.removeprefix("created ") in saved:
            kept.append((time, who, text.replace("created", "backup", 1)))
            continue
        if (number > first and who == step) or (number in in_vain and who == step and text.startswith("backup ")):
            kept.append((time, who, text))
        elif number not in in_vain and (_path(text) or text.startswith("created ")):
            kept.append((time, _OTHER, text))
    return "\n".join(map("\t".join, kept))


def _saved_first(texts: Iterable[str]) -> set[str]:
    """Return the files that an earlier step has created, and that were saved before these lines wrote them."""
    first_words: dict[str, str] = {}
    for word, __, path in (text.partition(" ") for text in texts):
        first_words.setdefault(path, word)
    return {path for path, word in first_words.items() if word == "created"}


def title_of(kind: str) -> str:
    """Return the first line of the kind's documentation, as a phrase for messages."""
    registry.load()
    if kind == _OPENED_PORTS:
        return "open the ports of Kubernetes on a node for the nodes of the cluster"
    text = registry.KINDS[kind].doc if kind in registry.KINDS else kind.replace("_", " ")
    line = re.sub(r"\bC\(([^)]+)\)", r"\1", text.partition("\n")[0])  # Ansible's markup for code
    return line[:1].lower() + line[1:].rstrip(".")


def repairs_of(changes: Iterable[Change]) -> tuple[str, ...]:
    """Return the kinds of repair that changed something."""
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
    """Say in a few words whether this repair can be undone, provided that its files are as it left them.

    is_kept: undo_of is known to leave it as it is.
    """
    registry.load()
    if is_kept or _obstacle([change.text for change in changes if change.kind == kind], (), {}):
        return _OUTLOOK["never"]
    return _OUTLOOK["if_named" if kind == _RESTORE[0] else _undoing(kind).when]


def objects_of(changes: Iterable[Change]) -> tuple[str, ...]:
    """Return the paths of the API objects that were changed."""
    return tuple(dict.fromkeys(_path(change.text) for change in changes if change.text.startswith("object ")))


def undo_of(
    changes: Collection[Change],
    files: Mapping[str, FileChange],
    named: Collection[str] = (),
    objects: Mapping[str, ObjectChange] | None = None,
    needed: str = "",
    *,
    is_trial: bool = False,
) -> Undo:
    """Decide which repairs of a run are undone, and return the changes that this takes.

    `files` and `objects` have all that the journal names, by path. `named` are the repairs to undo although the node
    would lack something. `needed` says why the node's etcd member must not stop, or is empty. With
    `is_trial`, the changes come from of_trial: they were never proven, so their kind is no reason to keep them.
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
        if (why := _reason(kind, named, needed, done[kind], is_trial) or _obstacle(done[kind], paths[kind], files))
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
            f"{m[1]} {m[3] or 1 - int(m[2])}" for text in reversed(texts) if (m := _SETTING.fullmatch(text))
        ),
        certificates=bool(differing.get(CERTIFICATES)),
        host_name=next((m[1] for text in texts if (m := re.fullmatch(r"host name \S+, was (\S+)", text))), ""),
        addresses=tuple(f"{m[1]} {m[2]}" for text in texts if (m := re.fullmatch(r"address (\S+) dev (\S+)", text))),
        kernel=tuple(text.removeprefix("kernel ") for text in reversed(texts) if text.startswith("kernel ")),
        firewall=tuple(text.removeprefix("firewall ") for text in reversed(texts) if text.startswith("firewall ")),
        holders=tuple(m.groups() for text in reversed(texts) if (m := _HOLDER.fullmatch(text))),
        ended=tuple(m[1] for text in texts if (m := _ENDED.fullmatch(text))),
        modes=tuple(
            f"{m[2]}|{m[3]}|{m[1]}" for text in texts if (m := re.fullmatch(r"mode (/.+) ([0-7]+), was ([0-7]+)", text))
        ),
        objects=tuple((path, objects[path]) for path in reversed(objects_of(changes)) if path in due),
        kinds=tuple(undone),
        kept=tuple((kind, kept[kind]) for kind in done if kind in kept and kind != _OTHER),
        running=tuple(dict.fromkeys(m[1] for change in changes if (m := _STARTED.fullmatch(change.text)))),
        of_etcd=_OF_ETCD in texts,
    )


def with_etcd(undo: Undo, hosts: Iterable[str], why: str = "") -> Undo:
    """Add the etcd restore and its member replacements to the undo: undone on `hosts`, or kept because of `why`."""
    kept = tuple(each for each in undo.kept if each[0] not in _RESTORE)
    if why:
        return replace(undo, kept=(*kept, (_RESTORE[0], why)))
    return replace(undo, kept=kept, etcd=tuple(hosts))


def _undoing(kind: str) -> registry.Undoing:
    """Return the rule that says whether changes of this kind can be undone."""
    if kind in registry.KINDS:
        return registry.KINDS[kind].undo
    if kind == _OPENED_PORTS:
        return registry.Undoing("never", "close the ports with the tool of the firewall: the journal lists them")
    if kind == _OTHER:
        return registry.Undoing("never", "it is no part of the trial change")
    if kind == _OF_OBJECTS:
        return registry.Undoing("never", "run the repair again, which asks for the consent that it needs")
    return registry.Undoing("always" if kind == _AN_UNDO else "needless")


def _reason(kind: str, named: Collection[str], needed: str, texts: Collection[str], is_trial: bool) -> str:
    """Return why this kind of repair is not undone, or ""."""
    undo = _undoing(kind)
    if needed and (undo.stops or _OF_ETCD in texts):
        return needed
    if is_trial and kind != _OTHER:
        return ""
    if undo.when == "if_named" and kind not in named and "all" not in named:
        return f"{undo.why}; to undo it anyway, name {kind} in kuberevive_undo"
    return undo.why if undo.when == "never" else ""


def _path(text: str) -> str:
    """Return the path of the file or object that a journal line is about, or ""."""
    word, __, path = text.partition(" ")
    return path if word in ("put", "backup", "object") else ""


def _opposite(text: str) -> str:
    """Return the action that reverses this one ("disable x" for "enable x"), or ""."""
    word, __, name = text.partition(" ")
    return f"{_OPPOSITE[word]} {name}" if word in _OPPOSITE else ""


def _obstacle(texts: Collection[str], paths: Iterable[str], files: Mapping[str, FileChange]) -> str:
    """Return why a repair with these journal lines and files cannot be undone, or ""."""
    if any(text.startswith("swapon ") for text in texts):
        return "it has enabled swap: run the repair again, which checks that the swapped pages fit into memory"
    if any(text.startswith(("held ", "returned ")) for text in texts):
        return (
            "it has moved etcd data or kept a member from starting: run the repair again, which checks that data first"
        )
    if why := next((text.removeprefix("lasting ") for text in texts if text.startswith("lasting ")), ""):
        return why
    if name := next((text.removeprefix("unusable ") for text in texts if text.startswith("unusable ")), ""):
        return f"the earlier certificate {name} was missing, damaged or not accepted"
    if name := next((text.removeprefix("unrecorded ") for text in texts if text.startswith("unrecorded ")), ""):
        return f"{name} may hold a secret, so it was not recorded: the report of that run shows the change"
    ended = [m[1] for text in texts if (m := _ENDED.fullmatch(text))]
    if ended and not any(text.startswith(("leftover ", "kernel ", "stop-holder ")) for text in texts):
        return f"it has ended {' and '.join(ended)}, and an ended process cannot be brought back"
    return _obstacle_in_files(texts, paths, files)


def _obstacle_in_files(texts: Collection[str], paths: Iterable[str], files: Mapping[str, FileChange]) -> str:
    """Return why one of these files cannot get its earlier content, or ""."""
    for path in paths:
        file = files.get(path)
        if file is None:
            return f"it is unknown what {path} is now"
        if file.before == "missing" and f"backup {path}" in texts:
            return f"the saved copy of {path} is gone"
        if file.now == file.before:
            continue
        if path.endswith(_ADMINISTRATORS):
            return "without kubeadm:cluster-admins, admin.conf would lose its rights, and it may be the only credential"
        if file.now != (file.written or "missing"):
            return f"{path} was changed after this run"
        if file.has_expired:
            return f"the earlier certificate in {path} has expired, or expires within a day"
    return ""
