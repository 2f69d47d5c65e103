"""Edits a node's probe output record by record. See plugin_utils/_inspect/records.py for the format."""

from __future__ import annotations

import base64
import gzip
import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cache

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster, Node
from builders.captured import answers
from builders.wire import observe

__all__ = ["Answer", "Answers", "Change", "captured_answers", "cluster_of", "each"]

Change = Callable[[str], str]


@dataclass(frozen=True)
class Answer:
    """What one node said; every method returns another answer."""

    name: str
    groups: tuple[str, ...]
    at: datetime
    text: str

    def value(self, section: str, key: str) -> str:
        """The last value of a key."""
        found: list[str] = re.findall(rf"^{section}\|val\t{re.escape(key)}\t(.*)$", self.text, re.MULTILINE)
        return found[-1]

    def with_values(self, section: str, **values: str) -> Answer:
        """With these values in the place of those of the same keys."""
        answer = self.without(section, *(rf"val\t{re.escape(key)}\t" for key in values))
        return answer.also(section, *(f"val\t{key}\t{value}" for key, value in values.items()))

    def also(self, section: str, *records: str) -> Answer:
        """With these records at the section's end."""
        end = f"{section}|end=0"
        assert end in self.text, section
        return self._of(self.text.replace(end, "".join(f"{section}|{line}\n" for line in records) + end))

    def without(self, section: str, *starts: str) -> Answer:
        """Without the records that begin so (regular expressions)."""
        gone = re.compile(rf"^{section}\|(?:{'|'.join(starts)})")
        return self._of("".join(line for line in self.text.splitlines(keepends=True) if not gone.match(line)))

    def with_output(self, section: str, name: str, text: str, rc: int = 0) -> Answer:
        """With this output of a command."""
        return self.without(section, rf"(out|blob)\t{re.escape(name)}\t").also(
            section, f"out\t{name}\t{_packed(f'{text}@rc={rc}')}"
        )

    def output_of(self, section: str, name: str) -> str:
        """What a command said."""
        found = re.search(rf"^{section}\|out\t{re.escape(name)}\t(.*)$", self.text, re.MULTILINE)
        assert found, name
        return _unpacked(found[1]).rpartition("@rc=")[0]

    def lists(self, section: str, name: str, text: str) -> Answer:
        """With this list, as the probe sends a long one."""
        return self.without(section, rf"(out|blob)\t{re.escape(name)}\t").also(
            section, f"blob\t{name}\tplain\t{_packed(text)}"
        )

    def with_changed_output(self, section: str, name: str, change: Change) -> Answer:
        """With an output that is there changed."""
        return self.with_output(section, name, change(self.output_of(section, name)))

    def blob(self, section: str, name: str, change: Change) -> Answer:
        """With a long text changed."""
        found = re.search(rf"^{section}\|blob\t{name}\t(gzip|plain)\t(.*)$", self.text, re.MULTILINE)
        assert found, name
        text = change(_unblobbed(found[1], found[2]))
        return self.lists(section, name, text)

    def file(self, section: str, path: str, content: str, state: str = "ok", link: str = "") -> Answer:
        """With that file told, in the place of what was told of it."""
        size = len(content.encode())
        record = f"file\t{path}\t{state}\t{size}\t600\troot:root\t1\t{link}\t{_packed(content)}"
        return self.without(section, rf"file\t{re.escape(path)}\t").also(section, record)

    def content(self, path: str, change: Change) -> Answer:
        """With what stands in that file changed, in every section that tells of it."""

        def other(found: re.Match[str]) -> str:
            text = change(_unpacked(found[3]))
            return f"{found[1]}\t{len(text.encode())}\t{found[2]}\t{_packed(text)}"

        reported = rf"^(\w+\|file\t{path}\tok)\t\d+\t(.*)\t([\w+/=]+)$"
        text, count = re.subn(reported, other, self.text, flags=re.MULTILINE)
        assert count, path
        return self._of(text)

    def everywhere(self, change: Change) -> Answer:
        """With that change in every record and inside every file and output."""
        return self._of("\n".join(_changed(line, change) for line in self.text.split("\n")))

    def node(self) -> Node:
        """What is understood of it."""
        return _node(self.name, self.groups, self.text, self.at)

    def _of(self, text: str) -> Answer:
        return replace(self, text=text)


Answers = tuple[Answer, ...]


def captured_answers(profile: str, situation: str = "healthy") -> Answers:
    """The answers of one situation."""
    return tuple(Answer(*reported[:2], reported[2], reported[3]) for reported in answers(profile, situation))


def each(given: Answers, change: Callable[[Answer], Answer], *hosts: str) -> Answers:
    """The same with these hosts' answers changed; none named: those of all masters."""
    wanted = hosts or tuple(a.name for a in given if "masters" in a.groups)
    assert set(wanted) <= {a.name for a in given}
    return tuple(change(a) if a.name in wanted else a for a in given)


def cluster_of(given: Answers) -> Cluster:
    """What is judged, at the moment of the last answer."""
    return Cluster(tuple(a.node() for a in given), max(a.at for a in given))


@cache
def _node(name: str, groups: tuple[str, ...], text: str, at: datetime) -> Node:
    return observe(name, groups, text, LAYERS, at, at)


def _packed(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def _unpacked(text: str) -> str:
    return base64.b64decode(text).decode()


def _unblobbed(how: str, text: str) -> str:
    data = base64.b64decode(text)
    return (gzip.decompress(data) if how == "gzip" else data).decode()


def _changed(line: str, change: Change) -> str:
    head, tab, body = line.rpartition("\t")
    if not tab or "|val\t" in head or "|key\t" in head:
        return change(line)
    if "|blob\t" in head:
        start, _, how = head.rpartition("\t")
        return f"{change(start)}\tplain\t{_packed(change(_unblobbed(how, body)))}"
    return f"{change(head)}\t{_packed(change(_unpacked(body)))}"
