"""What a backup says of itself: the index inside an archive, and the receipt beside it. Both are stored formats (docs/backup.md)."""

from __future__ import annotations

import posixpath
import re
from dataclasses import dataclass, field
from datetime import datetime

__all__ = [
    "BACKUP",
    "FORMAT",
    "SNAPSHOT",
    "Backup",
    "Blob",
    "Entry",
    "Index",
    "Machine",
    "Pair",
    "Proof",
    "Receipt",
    "parts_of",
]

FORMAT = 1  # raise it with a change that the code before would misread; a new field is none
BACKUP = "the backup"  # in the place of a host, as the source of a file
SNAPSHOT = "etcd/snapshot.db"
_NAME = re.compile(r"kuberevive-([0-9a-f]{12})-([0-9]{8}T[0-9]{6}Z)\.tar\.age")
_HOPS = 8  # links on the way to a file


@dataclass(frozen=True)
class Entry:
    """A file, a link or a directory of a machine."""

    path: str
    kind: str = "file"  # or link, directory
    mode: str = "600"
    owner: str = "root:root"
    size: int = 0
    sha256: str = ""
    target: str = ""  # of a link
    part: str = ""  # the component or unit that it belongs to; empty: it only lies beside such files
    form: str = ""  # as of ConfigFile
    text: str = field(default="", repr=False)  # without secrets: of a configuration file, and of a CA's certificate
    key: str = ""  # public_sha256 of the key or the first certificate in it
    # It was only saved because settings name it, so a restore never replaces the machine's own file.
    is_named: bool = False


@dataclass(frozen=True)
class Pair:
    """A CA or the service accounts, by the paths of both halves."""

    name: str
    public: str
    private: str
    signs: bool = False  # a component of this machine needs the private key


@dataclass(frozen=True)
class Machine:
    """What makes a machine a part of the cluster."""

    name: str  # in the inventory
    roles: tuple[str, ...] = ()
    hostname: str = ""
    node_name: str = ""
    addresses: tuple[tuple[str, ...], ...] = ()  # interface and address; no virtual IP
    programs: dict[str, str] = field(default_factory=dict)  # path or name -> version; empty: it only has to be there
    units: tuple[str, ...] = ()  # those that are enabled
    runtime: str = ""
    runtime_unit: str = ""
    socket: str = ""
    manifests_dir: str = ""
    held_dir: str = ""
    stateful: tuple[str, ...] = ()  # the manifests or units of its etcd member and of the API server beside it
    pairs: tuple[Pair, ...] = ()
    encryption: str = ""  # path of the encryption configuration
    entries: tuple[Entry, ...] = ()
    # The resources that its API server keeps in another etcd, each with the hosts and ports of that etcd.
    overrides: dict[str, tuple[str, ...]] = field(default_factory=dict)
    # The settings that were left out, each with the reason. None in an archive of 1.1.0, which did not look for all.
    lacks: tuple[str, ...] | None = None

    def resolved(self, path: str) -> str:
        """Where its links lead from that path."""
        links = [each for each in self.entries if each.kind == "link"]
        for __ in range(_HOPS):
            link = next((each for each in links if f"{path}/".startswith(f"{each.path}/")), None)
            if link is None:
                break
            target = posixpath.join(posixpath.dirname(link.path), link.target)
            path = posixpath.normpath(target + path.removeprefix(link.path))
        return path

    def file(self, path: str) -> Entry | None:
        """The file that is read under that path."""
        real = self.resolved(path)
        return next((each for each in self.entries if each.path == real and each.kind == "file"), None)


@dataclass(frozen=True)
class Blob:
    """A large member of the archive."""

    name: str
    size: int
    sha256: str
    image: str = ""  # the name of the image in it


@dataclass(frozen=True)
class Proof:
    """What a trial of the backup has shown."""

    problems: tuple[str, ...] = ()  # none: it is proven
    limits: tuple[str, ...] = ()  # what a restore needs besides it
    revision: int = 0
    uid: str = ""  # of the namespace kube-system: another one means that the cluster was created anew
    keys: int = 0  # of etcd
    objects: dict[str, int] = field(default_factory=dict)  # by resource
    own: int = 0  # of these, the ones that do not belong to Kubernetes itself
    decrypted: int = 0  # records


@dataclass(frozen=True)
class Index:
    """index.json, the first member of an archive."""

    made: datetime
    cluster: str  # public_sha256 of its CA
    snapshot: Blob
    proof: Proof
    machines: tuple[Machine, ...] = ()
    images: tuple[Blob, ...] = ()
    versions: dict[str, str] = field(default_factory=dict)  # of kuberevive, kubernetes and etcd
    prefix: str = "/registry"  # of the keys in etcd
    format: int = FORMAT

    @property
    def stamp(self) -> str:
        """Its time, as in its name and in the consent."""
        return f"{self.made:%Y%m%dT%H%M%SZ}"

    @property
    def name(self) -> str:
        """Of the archive."""
        return f"kuberevive-{self.cluster[:12]}-{self.stamp}.tar.age"

    def machine(self, name: str) -> Machine | None:
        """That host of the inventory."""
        return next((each for each in self.machines if each.name == name), None)


@dataclass(frozen=True)
class Receipt:
    """The file beside an archive, which can be read without the key. It has no secret."""

    name: str
    made: datetime
    size: int
    proof: Proof | None = None  # None: the receipt is missing, or does not fit the archive
    hosts: tuple[str, ...] = ()
    format: int = FORMAT
    # One for each machine of the control plane, to tell a cluster from its copies. Receipts of 1.1.0 have none.
    fingerprints: tuple[str, ...] = ()

    @property
    def cluster(self) -> str:
        """The beginning of the fingerprint of its CA."""
        return parts_of(self.name)[0]

    @property
    def is_proven(self) -> bool:
        """Whether its trial has succeeded."""
        return self.proof is not None and not self.proof.problems


@dataclass(frozen=True)
class Backup:
    """An archive that this run has read to its end, and found whole."""

    location: str  # its directory, or s3://BUCKET/PREFIX
    name: str
    index: Index
    key: str = ""  # path of the file that opens it
    endpoint: str = ""
    # Other archives of the location that the operator may prefer: the name, and the reason.
    alternatives: dict[str, str] = field(default_factory=dict)


def parts_of(name: str) -> tuple[str, str]:
    """The cluster and the time in the name of an archive; both are empty for any other name."""
    found = _NAME.fullmatch(name)
    return (found[1], found[2]) if found else ("", "")
