"""Parse the probe's output into sections of raw records, without judging them.

Its first line is "@kuberevive 2 EDGE". A line that begins with EDGE, a word made for this one inspection, is a mark:
section NAME | done (of a section) | late SECONDS |
out NAME, packed NAME, body BYTES PATH (a text follows, up to the next mark; an out ends with the mark rc N) |
uid, kubelet, distribution, lacks, stuck | end.
All other lines are records, tabs between their fields (see probe_lib.sh):
val KEY VALUE | file PATH STATE LINK | meta PATH SIZE MODE OWNER MTIME | key PATH STATE PUBLIC-KEY | content PATH
"""

from __future__ import annotations

import base64
import binascii
import gzip
import hashlib
import zlib
from dataclasses import dataclass, field, replace
from typing import Any

from .excerpt import excerpt

__all__ = ["FileFact", "Output", "ProbeAnswer", "ProbeError", "Section", "printable", "read_probe", "to_int"]


class ProbeError(ValueError):
    """The node's output did not come from our probe; the message says what is wrong with it."""


@dataclass(frozen=True)
class FileFact:
    """A file as it is on the node. content is only there if the probe was asked for it, and never holds a key."""

    path: str
    # ok | empty | nul | missing | dangling | unreadable | not_a_file
    # in_image: no hostPath of its pod holds the file
    # torn: the last line has no newline (checked only for the kubelet's flags)
    # withheld: the file exists, but its keys cannot be separated from the rest
    # not reported: the file was not inspected
    state: str
    size: int = 0
    # octal, e.g. "600".
    mode: str = ""
    # User:group.
    owner: str = ""
    # Epoch seconds.
    mtime: int = 0
    # The target, if the file is a symbolic link.
    link: str = ""
    content: str = ""

    @property
    def usable(self) -> bool:
        """Tell whether the file has readable content. Raise ValueError if it was not inspected.

        An unknown file must not pass for an empty one.
        """
        if self.state == "not reported":
            raise ValueError(f"the probe did not report {self.path}")
        return self.state == "ok"


@dataclass(frozen=True)
class Output:
    """A command's exit code (-1 if it did not finish), with its stdout and stderr combined."""

    rc: int
    text: str


@dataclass
class Section:
    """The raw records of one section."""

    name: str
    # ok | timeout | missing.
    state: str = "missing"
    values: dict[str, str] = field(default_factory=dict)
    # Key -> all of its values, for keys that may repeat.
    lists: dict[str, list[str]] = field(default_factory=dict)
    files: dict[str, FileFact] = field(default_factory=dict)
    # Path -> (state, sha256 of the public half).
    keys: dict[str, tuple[str, str]] = field(default_factory=dict)
    outputs: dict[str, Output] = field(default_factory=dict)
    # Path -> (content, bytes that were read or -1).
    bodies: dict[str, tuple[str, int]] = field(default_factory=dict)
    # Paths whose content the probe announced; a file whose content does not follow counts as withheld.
    promised: set[str] = field(default_factory=set)

    def value(self, key: str, default: str = "") -> str:
        """Return the last value reported for a key, or the default."""
        return self.values.get(key, default)

    def all(self, key: str) -> tuple[str, ...]:
        """Return every value reported for a key, in order."""
        return tuple(self.lists.get(key, ()))

    def number(self, key: str, default: int = 0) -> int:
        """Return a key's value as an integer, or the default if it is missing or not a number."""
        return to_int(self.value(key), default)

    def text(self, name: str) -> str:
        """Return the output of a command, or "" if the command did not run."""
        return self.outputs[name].text if name in self.outputs else ""

    def lines(self, name: str) -> tuple[str, ...]:
        """Return the non-empty lines of a command's output, stripped."""
        return tuple(line.strip() for line in self.text(name).splitlines() if line.strip())

    def file(self, path: str) -> FileFact:
        """Return the facts about a file, with state "not reported" if the probe did not mention it."""
        return self.files.get(path, FileFact(path=path, state="not reported"))

    @property
    def withheld(self) -> str:
        """Return the path of the first file whose content was withheld, or ""."""
        return next((path for path, fact in self.files.items() if fact.state == "withheld"), "")


@dataclass
class ProbeAnswer:
    """A whole answer: its sections, and whether it is complete."""

    sections: dict[str, Section]
    complete: bool
    # Who the probe ran as; "0" is root.
    uid: str = ""
    # Whether the machine has any trace of a kubelet.
    kubelet: bool = True
    # The distribution's name, if this is not a kubeadm node.
    distribution: str = ""
    # Seconds after which discovery of the node's files timed out, or empty.
    stuck: str = ""
    # Tools that the probe cannot do without and that are missing.
    lacks: tuple[str, ...] = ()
    # See Node.runs.
    runs: tuple[str, ...] = ()


def read_probe(text: str) -> ProbeAnswer:
    """Turn the probe's answer into sections. Raises ProbeError if it is not an answer of this probe at all."""
    # Split only at newlines: a name on the node may contain any other kind of line break.
    lines = printable(text).split("\n")
    for number, line in enumerate(lines):
        if line.startswith("@kuberevive 2 "):
            return _Reader(line.split()[2]).read(lines[number + 1 :])
    head = excerpt(" ".join(text.split()), 120)
    raise ProbeError(f"the node did not return the expected data; its answer begins with: {head or 'nothing at all'}")


def printable(text: str) -> str:
    """Replace each byte that was not UTF-8 with "?": after a power loss, a file may hold another file's blocks."""
    return text.encode(errors="replace").decode()


def _unpacked(text: str) -> str:
    """Decode base64 and gunzip the text. Return "" on failure; the section's parser then reports what is missing."""
    try:
        return gzip.decompress(_bytes(text)).decode("utf-8", errors="replace")
    except (ValueError, OSError, EOFError, zlib.error):
        return ""


def to_int(value: Any, default: int = 0) -> int:
    """Return the value as an integer, or the default if the value is not a number."""
    try:
        return int(value)
    except (TypeError, ValueError):
        return default


def _bytes(text: str) -> bytes:
    """Decode base64, or return no bytes if the text is invalid."""
    try:
        return base64.b64decode(text, validate=False)
    except (binascii.Error, ValueError):
        return b""


class _Reader:
    """Parser of the probe's output. The lines between two marks are either verbatim text or records."""

    def __init__(self, edge: str) -> None:
        self._edge = edge
        self._marks: dict[str, str] = {}
        self._sections: dict[str, Section] = {}
        self._section = Section("")
        self._text: list[str] = []
        self._of = ""  # the mark that began the current text; empty while reading records

    def read(self, lines: list[str]) -> ProbeAnswer:
        for line in lines:
            if line.startswith(self._edge):
                self._mark(line[len(self._edge) + 1 :])
                if "end" in self._marks:
                    break
            elif self._of:
                self._text.append(line)
            elif line:
                self._record(line.split("\t"))
        marks = self._marks
        for section in self._sections.values():
            _finish(section)
        return ProbeAnswer(
            self._sections,
            "end" in marks,
            marks.get("uid", ""),
            marks.get("kubelet", "yes") != "no",
            marks.get("distribution", ""),
            marks.get("stuck", ""),
            tuple(marks.get("lacks", "").split()),
            tuple(marks.get("runs", "").split()),
        )

    def _mark(self, mark: str) -> None:
        """Handle a mark line: close the current text, then begin or end what the mark names."""
        kind, __, value = mark.partition(" ")
        if self._of:
            self._take_text(kind, value)
        if kind == "section":
            self._section = self._sections.setdefault(value, Section(value))
        elif kind in ("out", "packed", "body"):
            self._of = mark
        elif kind == "done":
            self._section.state = "ok"
        elif kind == "late":
            self._section.state = "timeout"
        elif kind not in ("", "rc"):
            self._marks[kind] = value

    def _take_text(self, ended_by: str, value: str) -> None:
        """Store the collected lines as a command's output or a file's body."""
        kind, __, name = self._of.partition(" ")
        text = "\n".join(self._text)
        self._of, self._text = "", []
        if kind == "out":
            self._section.outputs[name] = Output(to_int(value, -1) if ended_by == "rc" else -1, text)
        elif kind == "packed":
            self._section.outputs[name] = Output(0, _unpacked(text))
        else:
            size, __, path = name.partition(" ")
            self._section.bodies[path] = (text, to_int(size, -1))

    def _record(self, fields: list[str]) -> None:
        """Add a record to the current section, ignoring malformed ones."""
        kind, section = fields[0], self._section
        if kind == "val" and len(fields) >= 3:
            value = "\t".join(fields[2:])
            section.values[fields[1]] = value
            section.lists.setdefault(fields[1], []).append(value)
        elif kind == "file" and len(fields) == 4:
            section.files[fields[1]] = FileFact(fields[1], fields[2], link=fields[3])
        elif kind == "meta" and len(fields) == 6 and fields[1] in section.files:
            path, size, mode, owner, mtime = fields[1:]
            file = section.files[path]
            section.files[path] = replace(file, size=to_int(size), mode=mode, owner=owner, mtime=to_int(mtime))
        elif kind == "key" and len(fields) == 4:
            section.keys[fields[1]] = (fields[2], hashlib.sha256(_bytes(fields[3])).hexdigest() if fields[3] else "")
        elif kind == "content" and len(fields) == 2:
            section.promised.add(fields[1])


def _finish(section: Section) -> None:
    """Merge into each file's facts what the probe read in bulk: NUL checks, contents and certificates."""
    for path in section.outputs.pop("nul", Output(0, "")).text.splitlines():
        if path in section.files:
            section.files[path] = replace(section.files[path], state="nul")
    for path, (text, seen) in section.bodies.items():
        file = section.files.get(path)
        if file is not None and file.state == "ok":
            # If awk saw fewer bytes than the file has, it dropped NULs. One byte more means that it added a final
            # newline.
            content = text + "\0" if 0 <= seen < file.size else text.removesuffix("\n" if seen == file.size + 1 else "")
            section.files[path] = replace(file, content=content)
    for path in section.promised - set(section.bodies):
        if section.state == "ok" and section.files[path].state == "ok":
            section.files[path] = replace(section.files[path], state="withheld")
    _certificates(section)


def _certificates(section: Section) -> None:
    """Rebuild each certificate file's PEM content from the probe's records, one per certificate."""
    texts: dict[str, str] = {}
    for entry in section.lists.pop("pem", ()):
        path, __, body = entry.rpartition("|")
        lines = "\n".join(body[i : i + 64] for i in range(0, len(body), 64))
        texts[path] = texts.get(path, "") + f"-----BEGIN CERTIFICATE-----\n{lines}\n-----END CERTIFICATE-----\n"
    for path, text in texts.items():
        if path in section.files:
            section.files[path] = replace(section.files[path], content=text)
