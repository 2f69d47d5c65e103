"""The files that an upgrade has replaced, with kubeadm's copies of them; and what the new programs accept of those."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..records import FileFact, Section

__all__ = ["Accepted", "Copy", "ReplacedFile", "parse_accepted", "parse_replaced"]


@dataclass(frozen=True)
class Copy:
    """A file in one of kubeadm's backup directories. Times are epoch seconds on the node."""

    path: str
    sha256: str
    # A manifest is moved, so it keeps the time at which it was last written. The kubelet's files are copied.
    modified: int
    # When kubeadm put the last file into that directory.
    replaced: int
    # Without secrets.
    text: str = field(default="", repr=False)


@dataclass(frozen=True)
class ReplacedFile:
    """A manifest or a file of the kubelet, as it is now."""

    path: str
    sha256: str
    modified: int
    copies: tuple[Copy, ...]
    # If a repair has written the present content: the files that repairs have replaced, without secrets.
    before_repairs: tuple[FileFact, ...] = field(default=(), repr=False)
    # Without secrets.
    text: str = field(default="", repr=False)


@dataclass(frozen=True)
class Accepted:
    """What the follow-up read has found about the edits that an upgrade has dropped on one node."""

    # Why the node could not be asked, or empty.
    unread: str = ""
    # "COMPONENT WORD" -> "unknown" or "invalid", for each flag and admission plugin that the program rejects.
    rejected: dict[str, str] = field(default_factory=dict)
    # The paths that these edits name, and that the node lacks.
    missing: tuple[str, ...] = ()


def parse_replaced(section: Section) -> tuple[ReplacedFile, ...]:
    """Parse what dropped_files.sh has added to the section kubelet. Leave out the files whose text was not read."""
    sums = {path: checksum for checksum, __, path in (line.partition("  ") for line in section.lines("replaced_sums"))}
    copies: dict[str, list[Copy]] = {}
    for path, __, place in (row.partition("\t") for row in section.all("replaced")):
        copy, directory = section.file(place), section.file(place.rpartition("/")[0])
        if copy.content and place in sums and directory.mtime:
            copies.setdefault(path, []).append(Copy(place, sums[place], copy.mtime, directory.mtime, copy.content))
    saved = [row.partition("\t")[::2] for row in section.all("replaced_saved")]
    found = []
    for path, own in copies.items():
        file = section.file(path)
        if not file.content or path not in sums:
            continue
        is_repaired = f"{sums[path]}\t{path}" in section.all("replaced_written")
        earlier = tuple(section.file(place) for original, place in saved if is_repaired and original == path)
        found.append(ReplacedFile(path, sums[path], file.mtime, tuple(own), earlier, file.content))
    return tuple(found)


def parse_accepted(questions: Sequence[str], named: Sequence[str], values: Mapping[str, str]) -> Accepted:
    """Parse the values that dropped_accepted.sh prints for these arguments."""
    verdicts = {question: values.get(f"verdict.{number}", "") for number, question in enumerate(questions, 1)}
    return Accepted(
        rejected={question: verdict for question, verdict in verdicts.items() if verdict},
        missing=tuple(path for number, path in enumerate(named, 1) if values.get(f"missing.{number}")),
    )
