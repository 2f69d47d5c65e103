"""The facts in an evidence archive, a stored format (docs/report.md).

An archive may come from anybody. So it is only read as a stream, within limits, and each value must have its type.
"""

from __future__ import annotations

import gzip
import json
import os
import re
import tarfile
import zlib
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, fields, replace
from pathlib import Path, PurePosixPath
from typing import IO, Any, NoReturn, cast

from .._diagnose.views.coverage import NOT_ARCHIVED, coverage
from .._inspect.boot.boot import BOOT
from ..codec import Misfit, from_untrusted, to_plain
from ..model import LAYERS, Cluster, Node
from .variables import VARIABLES

__all__ = ["FORMAT", "Archive", "ArchiveError", "archive_path", "fact_files", "read_archive"]

FORMAT = 1  # Raise this for a change that older code would misread. Adding a field is not such a change
_OF_CLUSTER, _OF_NODE = "cluster.json", "facts.json"
_MIB = 1 << 20
# Bytes when unpacked: of one file with facts, of all of these, and of the whole archive with its logs.
_MOST_OF_FILE, _MOST_OF_FACTS, _MOST = 32 * _MIB, 512 * _MIB, 8192 * _MIB
_MOST_MEMBERS = 100_000
_MOST_HOSTS = 2000
# Values of JSON, in one file and in all. Three bytes can be a value that takes 80 in memory. A worker has about 2,000.
_MOST_VALUES_OF_FILE, _MOST_VALUES = 1_000_000, 6_000_000
_LONGEST_LINE = 16_384  # characters, at which a node cuts the lines of logs
# The fields with lines of logs and with errors. In a file or a dump, a longer line is a fact.
_OF_LOGS = ("words", "logged", "log", "message", "said", "error", "why")
_GZIP = b"\x1f\x8b"
_FOLDER = re.compile(r"evidence-([0-9]{8}T[0-9]{6}Z-[0-9a-f]{8})")
# The fields of Cluster that cluster.json lacks: the nodes have files of their own, and the others are derived.
_APART = ("nodes", "etcd_only", "before_boot", "is_from_archive")
# The beginnings of variables with the operator's own paths and URLs, which may have credentials. No check reads them.
_PRIVATE = tuple(
    f"kuberevive_{name}" for name in ("backup", "inventory", "known_hosts", "kubeconfig", "report_dir", "required_urls")
)


class ArchiveError(Exception):
    """The archive cannot be diagnosed. The message says why, and what to do."""


@dataclass(frozen=True)
class Archive:
    """What an evidence archive knows about its cluster."""

    run_id: str
    cluster: Cluster
    # The fields of Cluster that the archive has.
    stored: frozenset[str]
    # Host -> the facts that its archive is too old to have. They are empty in `cluster`.
    lacking: dict[str, list[str]]


def archive_path(directory: Path, run_id: str) -> Path:
    """Return where the run saves its next archive. The one from before its repairs has logs that are gone by now."""
    first = directory / f"evidence-{run_id}.tar.gz"
    return directory / f"evidence-{run_id}-end.tar.gz" if os.path.exists(first) else first


def fact_files(cluster: Cluster, unread: Collection[str] = ()) -> Iterator[tuple[str, str]]:
    """Yield the path and the text of each file with facts. `unread` names fields of Cluster to leave out."""
    cluster = _without_secrets(cluster.before_boot or cluster)
    names = (each.name for each in fields(Cluster) if each.name not in (*_APART, *unread))
    shared = {name: to_plain(getattr(cluster, name)) for name in names}
    content = {"format": FORMAT, "hosts": {node.name: node.groups for node in cluster.hosts}, "cluster": shared}
    yield _OF_CLUSTER, json.dumps(content, indent=1, default=str)
    for node in cluster.hosts:  # not sorted, because the order of a mapping is that of its findings
        yield f"{node.name}/{_OF_NODE}", json.dumps(to_plain(node), indent=1)


def _without_secrets(cluster: Cluster) -> Cluster:
    """Drop what comes from the operator's own files. What comes from a node was redacted there."""
    settings = {name: value for name, value in cluster.settings.items() if name in VARIABLES}
    return replace(
        cluster,
        settings={name: value for name, value in settings.items() if not name.startswith(_PRIVATE)},
        backup=cluster.backup and replace(cluster.backup, key="", endpoint=""),
        site_results={
            host: [replace(result, check=replace(result.check, command="", pattern="")) for result in results]
            for host, results in cluster.site_results.items()
        },
    )


def read_archive(path: Path) -> Archive:
    """Read the facts of an archive of this or an earlier release. Raises ArchiveError."""
    facts = _Facts()
    try:
        for name, text in _fact_files_in(path):
            facts.add(name, text)
        cluster = facts.cluster()
    except Misfit as error:
        raise ArchiveError(f"it is damaged, or Kuberevive has not written it: {error}") from None
    except (ValueError, RecursionError) as error:
        raise _damaged(error) from None
    run = _FOLDER.fullmatch(facts.folder.name if facts.folder else "")
    stored = frozenset(facts.manifest.cluster if facts.manifest else ())
    return Archive(run[1] if run else "unknown", replace(cluster, is_from_archive=True), stored, facts.lacking)


@dataclass
class _Facts:
    """The files with facts that were read so far. Each is checked before the next is parsed."""

    folder: PurePosixPath | None = None
    manifest: _Manifest | None = None
    nodes: dict[str, Node] = field(default_factory=dict)
    lacking: dict[str, list[str]] = field(default_factory=dict)
    values: int = 0
    files_of_nodes: int = 0
    # The first error in the file of a node. It waits for cluster.json, which may say that the format is newer.
    misfit: Misfit | None = None

    def add(self, name: PurePosixPath, text: bytes) -> None:
        """Parse and check one file."""
        folder = name.parent if name.name == _OF_CLUSTER else name.parent.parent
        if self.folder not in (None, folder):
            raise ArchiveError("it has the facts of several runs: pack each folder evidence-RUN by itself")
        self.folder = folder
        if name.name == _OF_CLUSTER:
            self.manifest = _manifest(self._parsed(text))
        elif self.misfit is None:
            self.files_of_nodes += 1
            _limit_hosts(self.files_of_nodes)
            try:
                node = _node(self._parsed(text), self.lacking)
                self.nodes[node.name] = node
            except Misfit as error:
                self.misfit = Misfit(str(error))  # without the traceback, which holds the file

    def _parsed(self, text: bytes) -> Any:
        values = sum(map(text.count, (b",", b"{", b"[")))
        self.values += values
        if values > _MOST_VALUES_OF_FILE or self.values > _MOST_VALUES:
            raise ArchiveError(
                f"it is too large: the limits are {_MOST_VALUES:,} values of facts, "
                f"and {_MOST_VALUES_OF_FILE:,} for one node"
            )
        return _with_cut_lines(json.loads(text, parse_constant=_no_number))

    def cluster(self) -> Cluster:
        """Join the files."""
        if self.folder is None:
            raise ArchiveError(
                "it has no facts of a cluster: give the file evidence-RUN.tar.gz that Kuberevive has saved"
            )
        if self.misfit is not None:
            raise self.misfit
        if self.manifest is None:
            return _cluster_of_nodes(self.nodes.values())
        return _cluster(self.manifest, self.nodes, self.lacking)


def _limit_hosts(count: int) -> None:
    if count > _MOST_HOSTS:
        raise ArchiveError(
            f"it has too many hosts: the limit is {_MOST_HOSTS:,}. Save the evidence of fewer hosts, with --limit"
        )


def _with_cut_lines(value: Any, is_of_log: bool = False) -> Any:
    """Cut the lines of logs that no node has sent. The time of a pattern may grow faster than the length of a line."""
    if isinstance(value, dict):
        is_of_log = is_of_log or value.keys() == {"at", "text"}  # a Line, in whichever field
        return {key: _with_cut_lines(inner, is_of_log or key in _OF_LOGS) for key, inner in value.items()}
    if isinstance(value, list):
        return [_with_cut_lines(inner, is_of_log) for inner in value]
    if is_of_log and isinstance(value, str) and len(value) > _LONGEST_LINE:
        return "\n".join(line[:_LONGEST_LINE] for line in value.split("\n"))
    return value


@dataclass(frozen=True)
class _Manifest:
    """The content of cluster.json."""

    format: int
    # The inspected hosts with their roles, in the order of the inventory.
    hosts: dict[str, tuple[str, ...]]
    cluster: dict[str, Any]


def _manifest(data: Any) -> _Manifest:
    if isinstance(data, dict) and isinstance(data.get("format"), int) and data["format"] > FORMAT:
        raise ArchiveError(
            f"a newer Kuberevive has saved it in format {data['format']}, and this one reads format {FORMAT}: "
            "install that version or a later one"
        )
    manifest = from_untrusted(_Manifest, data, lacking := list[str]())
    if lacking or not manifest.hosts or "now" not in manifest.cluster:
        raise Misfit(f"{_OF_CLUSTER} is incomplete")
    _limit_hosts(len(manifest.hosts))
    return manifest


def _cluster(manifest: _Manifest, nodes: dict[str, Node], lacking: dict[str, list[str]]) -> Cluster:
    """Join the facts of the cluster and of its nodes."""
    given = {name: value for name, value in manifest.cluster.items() if name not in _APART}
    cluster = from_untrusted(Cluster, {**to_plain(Cluster((), cast(Any, None))), **given}, newer := list[str]())
    _limit_hosts(len(cluster.unseen))
    if newer:
        lacking.setdefault(next(iter(manifest.hosts)), []).extend(newer)
    return _with_hosts(cluster, [nodes.get(name) or _unread(name, roles) for name, roles in manifest.hosts.items()])


def _unread(name: str, roles: tuple[str, ...]) -> Node:
    return Node(name, roles, why=NOT_ARCHIVED, complete=False, sections=dict.fromkeys(LAYERS, NOT_ARCHIVED))


def _cluster_of_nodes(nodes: Collection[Node]) -> Cluster:
    """Build the cluster of an archive from before cluster.json, which only has the nodes whose logs were copied."""
    if not (times := [node.seen_at for node in nodes if node.seen_at and node.seen_at.tzinfo]):
        raise Misfit("no node has the time of its inspection")
    cluster = _with_hosts(Cluster((), max(times)), sorted(nodes, key=lambda node: (not node.is_master, node.name)))
    # The others are not gone: they could not be reached, or had no problem.
    members = {member.name for node in nodes if node.etcd for member in node.etcd.members if member.name}
    members -= {name for node in nodes for name in (node.name, node.etcd.name if node.etcd else "")}
    _limit_hosts(len(members))
    role = "etcd" if cluster.etcd_only else "masters"
    cluster = _with_hosts(cluster, [*cluster.hosts, *(_unread(name, (role,)) for name in sorted(members))])
    return replace(cluster, unseen=tuple(Node(name, ("workers",)) for name in coverage(cluster).unlisted))


def _with_hosts(cluster: Cluster, hosts: Collection[Node]) -> Cluster:
    return replace(
        cluster,
        nodes=tuple(node for node in hosts if not node.is_etcd_only),
        etcd_only=tuple(node for node in hosts if node.is_etcd_only),
    )


def _node(data: Any, lacking: dict[str, list[str]]) -> Node:
    """Build a node, and add the names of its missing facts to `lacking`. A layer that does not fit is unread."""
    if not isinstance(data, dict) or not {"name", "groups", "sections"} <= data.keys():
        raise Misfit(f"a file {_OF_NODE} does not describe a node")
    layers, missing = (*LAYERS, BOOT), list[str]()
    node = from_untrusted(Node, data | dict.fromkeys(layers), missing)
    for layer in layers:
        try:
            read = from_untrusted(Node, {**to_plain(Node("", ())), layer: data.get(layer)}, missing)
            node = replace(node, **{layer: getattr(read, layer)})
        except Misfit as error:
            node = replace(node, sections={**node.sections, layer: f"unparsable: in the archive, {error}"})
    if missing:
        lacking[node.name] = missing
    return node


class _Metered:
    """A stream that only gives as many bytes as `left` allows. tarfile would read a header of any size."""

    def __init__(self, stream: gzip.GzipFile | IO[bytes]) -> None:
        self._stream, self.left, self.given = stream, _MIB, 0

    def read(self, size: int) -> bytes:
        """Return the next bytes, or raise ReadError."""
        if self.left <= 0:
            raise tarfile.ReadError("it has data that belongs to no file")
        self.left -= size
        data = self._stream.read(size)
        self.given += len(data)
        return data


def _fact_files_in(path: Path) -> Iterator[tuple[PurePosixPath, bytes]]:
    """Yield the files with facts, and read the archive to its end, where its checksum is."""
    try:
        with path.open("rb") as file:
            # A browser may have unpacked the archive, and may have kept its name.
            is_packed = file.peek(len(_GZIP)).startswith(_GZIP)
            stream = _Metered(gzip.GzipFile(fileobj=file) if is_packed else file)
            with tarfile.open(fileobj=cast(IO[bytes], stream), mode="r|") as archive:
                yield from _fact_texts(archive, stream)
                end = archive.offset + 2 * tarfile.BLOCKSIZE
            while stream.read(tarfile.RECORDSIZE):
                pass
            if not is_packed and stream.given < end:  # tarfile takes the end of the file for that of the archive
                raise EOFError
    except EOFError:
        raise ArchiveError("it is cut off: copy it again") from None
    except (gzip.BadGzipFile, zlib.error, tarfile.TarError) as error:
        raise _damaged(error) from None
    except OSError as error:
        raise ArchiveError(f"it cannot be read: {error.strerror}") from None


def _damaged(error: Exception) -> ArchiveError:
    return ArchiveError(
        f"it is damaged, or no file evidence-RUN.tar.gz as Kuberevive saves it ({error}): copy that file again"
    )


def _fact_texts(archive: tarfile.TarFile, stream: _Metered) -> Iterator[tuple[PurePosixPath, bytes]]:
    """Yield the name and the content of each file with facts. Links are not followed, and nothing is extracted."""
    size, size_of_facts = 0, 0
    for count, member in enumerate(archive):
        name = PurePosixPath(member.name)
        has_facts = member.isreg() and name.name in (_OF_CLUSTER, _OF_NODE)
        own = max(member.size, 0)
        size += own + member.offset_data - member.offset
        size_of_facts += own if has_facts else 0
        if (
            count > _MOST_MEMBERS
            or size > _MOST
            or size_of_facts > _MOST_OF_FACTS
            or (has_facts and own > _MOST_OF_FILE)
        ):
            raise ArchiveError(
                f"it is too large: the limits are {_MOST_MEMBERS} files and {_MOST // _MIB} MiB when unpacked, "
                f"with {_MOST_OF_FACTS // _MIB} MiB of facts and {_MOST_OF_FILE // _MIB} MiB for one node"
            )
        stream.left = own + _MIB
        if has_facts:
            yield name, cast(IO[bytes], archive.extractfile(member)).read()
        archive.members.clear()  # type: ignore[attr-defined]  # or it keeps every header


def _no_number(word: str) -> NoReturn:
    raise ValueError(f"{word} is no number")
