"""Reads the files of hosts into memory. The files contain keys, so they never enter a result or reach the disk."""

from __future__ import annotations

import base64
import hashlib
import multiprocessing
import posixpath
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from multiprocessing.connection import Connection

from ansible.errors import AnsibleError

from ..._backup.index import is_plain_path
from ..._backup.pems import certificates_in, has_private_key, keys_in
from ..._diagnose.common.named import values_of
from ..._diagnose.nodes.machines import named_in, outline, wanted
from ..._diagnose.nodes.services import NOT_FROM_PEERS, SETTINGS, is_written_at_work, paths_in
from ..._inspect.backup import Entry, Machine
from ..._inspect.edits.history import History
from ..._inspect.text.flags import flag_value
from ..._inspect.text.manifests import ManifestUnreadable, pod_of
from ..._inspect.text.mounts import path_on_node
from ...model import Cluster, Node
from ..work import Work

__all__ = ["Files", "read_machine", "read_machines"]

Files = tuple[Machine, dict[str, bytes]]  # a machine, and the content of each of its files by path
_SCRIPT = "machine_give.sh"
_AT_ONCE = 10
_MOST = 1 << 26  # bytes of one answer
# The longest chain of files that name each other.
_DEPTH = 8
_API = "kube-apiserver"
# The keys with which its configuration files name other files.
_NESTED = (
    "path kubeConfigFile certificate-authority client-certificate client-key tokenFile caBundle clientCert clientKey"
)


class _TooLarge(AnsibleError):
    """An answer has exceeded _MOST."""


@dataclass
class _Answers:
    """The parsed output of machine_give.sh."""

    values: dict[str, str] = field(default_factory=dict)
    entries: dict[str, Entry] = field(default_factory=dict)  # what is read under each path, also through links
    contents: dict[str, bytes] = field(default_factory=dict, repr=False)
    links: dict[str, str] = field(default_factory=dict)
    parts: dict[str, str] = field(default_factory=dict)
    programs: dict[str, str] = field(default_factory=dict)
    # The paths that were only read because settings name them.
    named: set[str] = field(default_factory=set)
    # Why a file was not read, by its path.
    unread: dict[str, str] = field(default_factory=dict)
    lacks: list[str] = field(default_factory=list)

    def take(self, line: str) -> None:
        """Parse and record one line of output."""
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
        elif kind in ("unreadable", "large"):
            self.unread[path] = "larger than 1 MiB" if kind == "large" else kind
        else:
            self.values[kind] = text


def read_machine(work: Work, node: Node, cluster: Cluster) -> Files:
    """Read the node's configuration, units and keys into memory. Raise AnsibleError on failure."""
    if not work.streams(node.name):
        raise AnsibleError("its connection cannot keep keys out of Ansible's output: use ssh or paramiko")
    history = work.history(cluster, node.name)
    if history.why:
        raise AnsibleError(f"its configuration could not be read: {history.why}")
    node = _without_web_server(work, node, cluster)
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
    for path, why in found.unread.items():
        if why == "unreadable" or (path in found.parts and path.startswith("/etc/")):
            raise AnsibleError(f"{path} is {why}")
        if found.parts.get(path):
            found.lacks.append(f"{path}, which is {why}")
    _read_nested(work, node, found, history)
    for part, trees in asked.services.items():
        _read_settings(work, node, found, part, trees)
    found.named.update(_add(work, node, found, "", dict.fromkeys(asked.mounted, True)))
    floating = node.kubelet.floating if node.kubelet is not None else ()
    addresses = (tuple(line.split()) for line in found.values.get("addresses", "").splitlines())
    machine = replace(
        outline(node),
        hostname=found.values.get("hostname", ""),
        addresses=tuple(each for each in addresses if len(each) == 2 and each[1] not in floating),
        programs=found.programs,
        entries=tuple(_described(each, found, history) for each in _with_links(found)),
        lacks=tuple(dict.fromkeys(found.lacks)),
    )
    return machine, {each.path: found.contents[each.path] for each in machine.entries if each.kind == "file"}


def _without_web_server(work: Work, node: Node, cluster: Cluster) -> Node:
    """Return the node without its unit nginx, unless nginx forwards to the port of the API servers."""
    if node.host is None or "nginx" not in outline(node).units:
        return node
    ports = {"6443", *(flag_value(each.apiserver.flags, "secure-port") for each in cluster.masters if each.apiserver)}
    found = _Answers()
    _add(work, node, found, "nginx", dict.fromkeys(SETTINGS["nginx"], True))
    if ports & set(re.findall(r":([0-9]+)", b"\n".join(found.contents.values()).decode(errors="replace"))):
        return node
    return replace(node, host=replace(node.host, units=tuple(u for u in node.host.units if u.name != "nginx")))


def _read_settings(work: Work, node: Node, found: _Answers, part: str, trees: Sequence[str]) -> None:
    """Read the directories of a service whole, then the files that its files name, and so on."""
    _add(work, node, found, part, dict.fromkeys(trees, True))
    seen = dict.fromkeys((*trees, *found.programs), True)
    for __ in range(_DEPTH):
        paths: dict[str, bool] = {}
        for own in (each for each in found.contents if found.parts.get(each) == part):
            for path, is_whole in paths_in(found.contents[own]).items():
                if path not in seen or (is_whole and not seen[path]):
                    paths[path] = seen[path] = is_whole
        if not paths:
            return
        if part not in NOT_FROM_PEERS:
            found.parts |= {path: part for path in paths if path in found.contents and path not in found.parts}
        unknown = {path: is_whole for path, is_whole in paths.items() if path not in found.contents}
        found.named.update(_add(work, node, found, part, unknown))
    found.lacks.append(f"the files that the settings of {part} name through more than {_DEPTH} others")


def _read_nested(work: Work, node: Node, found: _Answers, history: History) -> None:
    """Read the files that the API server's own configuration files name, such as those of admission plugins."""
    own = history.files.get(_API, ())
    manifest = next((found.contents.get(file.path) for file in own if file.form == "manifest"), None)
    try:
        pod = pod_of(manifest.decode(errors="replace")) if manifest else None
    except ManifestUnreadable:
        return

    def on_node(path: str) -> str:
        return path_on_node(pod, path) if pod else path

    paths = [on_node(file.path) for file in own if file.form in ("yaml", "kubeconfig")]
    while paths:
        named = [
            on_node(value) if value.startswith("/") else posixpath.normpath(f"{posixpath.dirname(path)}/{value}")
            for path in paths
            for value in values_of(found.contents.get(path, b"").decode(errors="replace"), _NESTED)
        ]
        paths = _add(work, node, found, _API, {path: False for path in named if path and path not in found.entries})


def _add(work: Work, node: Node, found: _Answers, part: str, paths: dict[str, bool]) -> list[str]:
    """Read paths as paths_in returns them, and return those that are new. Note what cannot be read as a lack."""
    if not paths:
        return []
    more = _Answers()
    try:
        _ask(work, node, more, named=list(paths), settings=[path for path, is_whole in paths.items() if is_whole])
    except _TooLarge:
        found.lacks.append(f"settings of {part or 'a load balancer'}, which are larger than {_MOST >> 20} MiB")
    found.lacks += [f"{path}, which is {why}" for path, why in more.unread.items() if not is_written_at_work(path)]
    # A known file can be named through a link, such as /etc/kubernetes/pki of Kubespray.
    links = Machine("", entries=tuple(Entry(path, "link", target=to) for path, to in found.links.items()))
    new = [
        path
        for path in more.entries
        if path not in found.entries and links.resolved(path) not in found.entries and not is_written_at_work(path)
    ]
    for path in new:
        found.entries[path] = more.entries[path]
        found.parts.setdefault(path, part)
        if path in more.contents:
            found.contents[path] = more.contents[path]
    return new


def _is_unit(path: str) -> bool:
    return path.endswith(".service") or ".service.d/" in path


def _ask(work: Work, node: Node, found: _Answers, **args: Sequence[str]) -> None:
    """Run machine_give.sh on the node, and add its output to found."""
    said = bytearray()

    def take(chunks: Iterator[bytes]) -> None:
        for chunk in chunks:
            said.extend(chunk[: _MOST - len(said)])

    work.pull(_SCRIPT, args, node.name, take)
    *lines, last = bytes(said).partition(b"\n@data\n")[2].decode(errors="replace").splitlines() or [""]
    if last != "@done":
        if len(said) == _MOST:
            raise _TooLarge(f"its files are larger than {_MOST >> 20} MiB")
        raise AnsibleError("its files could not be read to the end")
    try:
        for line in lines:
            found.take(line)
    except (ValueError, IndexError):  # the message could quote a key
        raise AnsibleError("the answer with its files was not understood") from None


def _with_links(found: _Answers) -> list[Entry]:
    """Return all entries, sorted. Keep a link if its target was read, too; else put the content in the link's place."""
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
    """Return the entry with its component and, for a file, its size, hash, form, public text and key fingerprint."""
    entry = replace(entry, part=found.parts.get(entry.path, ""), is_named=entry.path in found.named)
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
        text=known.text if known else content.decode(errors="replace") if is_public and not entry.is_named else "",
        key=next(iter(keys_in(content)), ""),
    )


def read_machines(work: Work, nodes: Sequence[Node], cluster: Cluster) -> dict[str, Files | str]:
    """Map each host to its files, or to the reason why they could not be read.

    Uses processes instead of threads, because a connection's time limit is a signal.
    """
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


def _send(work: Work, node: Node, cluster: Cluster, to: Connection) -> None:
    """Read the machine in a forked process, and send the result or the error's text to the parent."""
    work.after_fork()
    try:
        to.send(read_machine(work, node, cluster))
    except AnsibleError as error:
        to.send(str(error))
    finally:
        work.leave()
