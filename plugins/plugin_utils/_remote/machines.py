"""Reads the files of hosts into the memory of this process. They contain keys, so they are never in a result or on the disk."""

from __future__ import annotations

import base64
import hashlib
import multiprocessing
import posixpath
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from multiprocessing.connection import Connection

from ansible.errors import AnsibleError

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.index import is_plain_path
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.pems import (
    certificates_in,
    has_private_key,
    keys_in,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.backup import Entry, Machine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.history import History
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.second_look import history_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.machines import named_in, outline, wanted
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

__all__ = ["Files", "read_machine", "read_machines"]

Files = tuple[Machine, dict[str, bytes]]  # and the content of each of its files, by path
_SCRIPT = "programs.sh machine_give.sh"
_AT_ONCE = 10
_MOST = 1 << 26  # bytes of one answer


@dataclass
class _Answers:
    """What machine_give.sh has said."""

    values: dict[str, str] = field(default_factory=dict)
    entries: dict[str, Entry] = field(default_factory=dict)  # what is read under each path, also through links
    contents: dict[str, bytes] = field(default_factory=dict, repr=False)
    links: dict[str, str] = field(default_factory=dict)
    parts: dict[str, str] = field(default_factory=dict)
    programs: dict[str, str] = field(default_factory=dict)

    def take(self, line: str) -> None:
        kind, *words, last = line.split(" ")
        text = base64.b64decode(last).decode(errors="replace")
        path = posixpath.normpath(text)
        if kind in ("file", "directory") and is_plain_path(path):
            owner = words[3] if "UNKNOWN" in words[2] else words[2]
            self.entries[path] = Entry(path, kind, words[1][-3:], owner)
            self.contents |= {path: base64.b64decode(words[4][1:])} if kind == "file" else {}
        elif kind == "link" and is_plain_path(path):
            self.links[path] = base64.b64decode(words[0]).decode(errors="replace")
        elif kind == "of":
            self.parts[path] = words[0]
        elif kind == "program":
            self.programs[text] = words[0][1:]
        elif kind == "unreadable" or (kind == "large" and path in self.parts and path.startswith("/etc/")):
            raise AnsibleError(f"{text} is {'larger than 1 MiB' if kind == 'large' else kind}")
        else:
            self.values[kind] = text


def read_machine(work: StepBase, node: Node, cluster: Cluster) -> Files:
    """Raises AnsibleError."""
    if not work.streams(node.name):
        raise AnsibleError("its connection cannot keep keys out of Ansible's output: use ssh or paramiko")
    history = history_of(work, work.variables, cluster, node.name)
    if history.why:
        raise AnsibleError(f"its configuration could not be read: {history.why}")
    asked = wanted(node, history)
    found = _Answers(parts=dict(asked.files))
    _ask(work, node, found, files=list(asked.files), trees=asked.trees, places=asked.places, units=asked.units)
    programs, places, files = [], [], []
    for path in [each for each in found.contents if _is_unit(each) and each in found.parts]:
        own = named_in(found.contents[path].decode(errors="replace"))
        programs += own[0]
        places += own[1]
        for each in own[2] if found.parts[path] in asked.units else ():
            files.append(each)
            found.parts.setdefault(each, found.parts[path])
    _ask(work, node, found, files=files, places=places, programs=list(dict.fromkeys(programs)))
    floating = node.kubelet.floating if node.kubelet is not None else ()
    addresses = (tuple(line.split()) for line in found.values.get("addresses", "").splitlines())
    machine = replace(
        outline(node),
        hostname=found.values.get("hostname", ""),
        addresses=tuple(each for each in addresses if len(each) == 2 and each[1] not in floating),
        programs=found.programs,
        entries=tuple(_described(each, found, history) for each in _with_links(found)),
    )
    return machine, {each.path: found.contents[each.path] for each in machine.entries if each.kind == "file"}


def _is_unit(path: str) -> bool:
    return path.endswith(".service") or ".service.d/" in path


def _ask(work: StepBase, node: Node, found: _Answers, **args: Sequence[str]) -> None:
    said = bytearray()

    def take(chunks: Iterator[bytes]) -> None:
        for chunk in chunks:
            said.extend(chunk[: _MOST - len(said)])

    work.pull(_SCRIPT, args, node.name, take)
    *lines, last = bytes(said).partition(b"\n@data\n")[2].decode(errors="replace").splitlines() or [""]
    if last != "@done":
        raise AnsibleError(f"its files could not be read to the end, or are larger than {_MOST >> 20} MiB")
    try:
        for line in lines:
            found.take(line)
    except (ValueError, IndexError):  # the message could quote a key
        raise AnsibleError("the answer with its files was not understood") from None


def _with_links(found: _Answers) -> list[Entry]:
    """A link stays one if what it leads to is there under its own name. Otherwise what is behind it takes its place."""
    every = Machine("", entries=tuple(Entry(path, "link", target=to) for path, to in found.links.items()))
    real = {path for path in found.entries if every.resolved(path) == path}
    links = [each for each in every.entries if every.resolved(each.path) in real]
    links = [each for each in links if not any(each.path.startswith(f"{other.path}/") for other in links)]
    kept = Machine("", entries=tuple(links))
    entries = {each.path: each for each in links if kept.resolved(each.path) in found.entries}
    kept = Machine("", entries=tuple(entries.values()))
    for path, entry in sorted(found.entries.items()):
        at = kept.resolved(path)
        entries.setdefault(at, replace(entry, path=at))
        if entry.kind == "file":
            found.contents.setdefault(at, found.contents[path])
        if part := found.parts.get(path):
            found.parts[at] = found.parts.get(at) or part
    return sorted(entries.values(), key=lambda each: each.path)


def _described(entry: Entry, found: _Answers, history: History) -> Entry:
    entry = replace(entry, part=found.parts.get(entry.path, ""))
    if entry.kind != "file":
        return entry
    content = found.contents[entry.path]
    digest = hashlib.sha256(content).hexdigest()
    known = next((each for own in history.files.values() for each in own if each.sha256 == digest), None)
    is_public = b"-BEGIN CERTIFICATE-" in content[:80] and not has_private_key(content) and certificates_in(content)
    return replace(
        entry,
        size=len(content),
        sha256=digest,
        form=known.form if known else "unit" if _is_unit(entry.path) else "",
        text=known.text if known else content.decode(errors="replace") if is_public else "",
        key=next(iter(keys_in(content)), ""),
    )


def read_machines(work: StepBase, nodes: Sequence[Node], cluster: Cluster) -> dict[str, Files | str]:
    """Of each host its files, or why they could not be read. In processes, because the time limit of a connection is a signal."""
    found: dict[str, Files | str] = {}
    context = multiprocessing.get_context("fork")
    for first in range(0, len(nodes), _AT_ONCE):
        started = []
        for node in nodes[first : first + _AT_ONCE]:
            ours, theirs = context.Pipe(duplex=False)
            process = context.Process(target=_send, args=(work, node, cluster, theirs))
            process.start()
            theirs.close()
            started.append((node.name, ours, process))
        for name, ours, process in started:
            with ours:
                try:
                    found[name] = ours.recv()
                except EOFError:
                    found[name] = "the process that read its files has failed"
            process.join()
    return found


def _send(work: StepBase, node: Node, cluster: Cluster, to: Connection) -> None:
    work.begin(work.host, work.variables)  # without the connections of its parent
    work.forget_own_connection()
    try:
        to.send(read_machine(work, node, cluster))
    except AnsibleError as error:
        to.send(str(error))
    finally:
        work.leave()
