"""A backup's metadata: the index inside an archive, and the receipt beside it.

Both are stored formats; see docs/backup.md.
"""

from __future__ import annotations

import posixpath
import re
from dataclasses import dataclass, field
from datetime import datetime

from ..codec import OPTIONAL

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

FORMAT = 1  # Raise this for a change that older code would misread. Adding a field is not such a change
BACKUP = "the backup"  # stands in for a host name when a file comes from the backup
SNAPSHOT = "etcd/snapshot.db"
_NAME = re.compile(r"kuberevive-([0-9a-f]{12})-([0-9]{8}T[0-9]{6}Z)\.tar\.age")
_HOPS = 8  # the most symbolic links to follow for one path


@dataclass(frozen=True)
class Entry:
    """A file, a link or a directory of a machine."""

    path: str
    # file, link or directory.
    kind: str = "file"
    mode: str = "600"
    owner: str = "root:root"
    size: int = 0
    sha256: str = ""
    # Where a link points.
    target: str = ""
    # The component or unit that the entry belongs to; empty if it only lies beside such files.
    part: str = ""
    # See ConfigFile.form.
    form: str = ""
    # The content of a configuration file or a CA certificate, without secrets.
    text: str = field(default="", repr=False)
    # public_sha256 of the key or the first certificate in the file.
    key: str = ""
    # The file was saved only because settings name it, so a restore never replaces the machine's own copy.
    is_named: bool = False


@dataclass(frozen=True)
class Pair:
    """The paths of the public and private half of a CA or of the service account key."""

    name: str
    public: str
    private: str
    # A component of this machine needs the private key.
    signs: bool = False


@dataclass(frozen=True)
class Machine:
    """The saved identity, settings and files of one machine."""

    # The inventory name.
    name: str
    roles: tuple[str, ...] = ()
    hostname: str = ""
    node_name: str = ""
    # Pairs of interface and address, without virtual IPs.
    addresses: tuple[tuple[str, ...], ...] = ()
    # Path or name -> version; an empty version means that any will do.
    programs: dict[str, str] = field(default_factory=dict)
    # The enabled systemd units.
    units: tuple[str, ...] = ()
    runtime: str = ""
    runtime_unit: str = ""
    socket: str = ""
    manifests_dir: str = ""
    held_dir: str = ""
    # The manifests or units of its etcd member and of the API server beside it.
    stateful: tuple[str, ...] = ()
    pairs: tuple[Pair, ...] = ()
    # Path of the encryption configuration.
    encryption: str = ""
    entries: tuple[Entry, ...] = ()
    # The resources that its API server keeps in another etcd, each with the hosts and ports of that etcd.
    overrides: dict[str, tuple[str, ...]] = field(default_factory=dict)
    # The settings that were left out, each with the reason. None in an archive of 1.1.0, which did not look for all.
    lacks: tuple[str, ...] | None = None

    def resolved(self, path: str) -> str:
        """Return the path with the machine's saved symbolic links resolved."""
        links = [each for each in self.entries if each.kind == "link"]
        for __ in range(_HOPS):
            link = next((each for each in links if f"{path}/".startswith(f"{each.path}/")), None)
            if link is None:
                break
            target = posixpath.join(posixpath.dirname(link.path), link.target)
            path = posixpath.normpath(target + path.removeprefix(link.path))
        return path

    def has_kubelet(self, version: str) -> bool:
        """Return whether the saved kubelet has this version, such as v1.31.4 or v1.31.4+build."""
        number = version.removeprefix("v").partition("-")[0].partition("+")[0]
        return any(was and was == number for path, was in self.programs.items() if path.endswith("/kubelet"))

    def file(self, path: str) -> Entry | None:
        """Return the saved regular file at this path, following links, or None."""
        real = self.resolved(path)
        return next((each for each in self.entries if each.path == real and each.kind == "file"), None)


@dataclass(frozen=True)
class Blob:
    """A large member of the archive."""

    name: str
    size: int
    sha256: str
    # The name of the container image, if the blob holds one.
    image: str = ""


@dataclass(frozen=True)
class Proof:
    """What a test restore of the backup has shown."""

    # Empty if the test restore proved the backup.
    problems: tuple[str, ...] = ()
    # What a restore needs besides the backup.
    limits: tuple[str, ...] = ()
    revision: int = 0
    # The UID of the namespace kube-system. A different one means that the cluster was recreated.
    uid: str = ""
    # The number of keys in etcd.
    keys: int = 0
    # Resource -> number of objects.
    objects: dict[str, int] = field(default_factory=dict)
    # How many of those objects do not belong to Kubernetes itself.
    own: int = 0
    # The number of kinds that an API server has listed. 0 before 2.0.0, whose test restore only started etcd.
    kinds: int = 0
    # The number of records that such a test restore decrypted itself.
    decrypted: int | None = None
    # The one of the problems that no later test restore can test: the snapshot's member did not agree with a majority.
    disagreement: str = ""


@dataclass(frozen=True)
class Index:
    """index.json, the first member of an archive."""

    made: datetime
    # public_sha256 of the cluster's CA.
    cluster: str
    snapshot: Blob
    proof: Proof
    machines: tuple[Machine, ...] = ()
    images: tuple[Blob, ...] = ()
    # The versions of Kubernetes and etcd.
    versions: dict[str, str] = field(default_factory=dict)
    # The prefix of Kubernetes' keys in etcd.
    prefix: str = "/registry"
    format: int = FORMAT

    @property
    def stamp(self) -> str:
        """Return the backup's timestamp as written in its file name and in the consent."""
        return f"{self.made:%Y%m%dT%H%M%SZ}"

    @property
    def name(self) -> str:
        """Return the archive's file name."""
        return f"kuberevive-{self.cluster[:12]}-{self.stamp}.tar.age"

    def machine(self, name: str) -> Machine | None:
        """Return the saved machine with this inventory name, or None."""
        return next((each for each in self.machines if each.name == name), None)


@dataclass(frozen=True)
class Receipt:
    """The file beside an archive, which can be read without the key. It has no secret."""

    name: str
    made: datetime
    size: int
    # None if the receipt is missing or does not match the archive.
    proof: Proof | None = None
    hosts: tuple[str, ...] = ()
    format: int = FORMAT
    # One for each machine of the control plane, to tell a cluster from its copies. Receipts of 1.1.0 have none.
    fingerprints: tuple[str, ...] = ()
    # The archive has another size than its stored receipt says.
    is_damaged: bool = False
    # A receipt is stored, but it cannot be read, or is that of another archive.
    is_unreadable: bool = False

    @property
    def cluster(self) -> str:
        """Return the start of the cluster CA's fingerprint, taken from the archive's name."""
        return parts_of(self.name)[0]

    @property
    def is_proven(self) -> bool:
        """Tell whether the backup's test restore succeeded."""
        return self.proof is not None and not self.proof.problems


@dataclass(frozen=True)
class Backup:
    """An archive whose index this run has read. Cluster.verified_backup says whether all of it was read."""

    # Its directory, or s3://BUCKET/PREFIX.
    location: str
    name: str
    index: Index
    # The path of the key file that decrypts the archive.
    key: str = ""
    endpoint: str = ""
    # Other archives of the location that the operator may prefer: the name, and the reason.
    alternatives: dict[str, str] = field(default_factory=dict)
    # The archive has the size that its receipt records.
    fits_receipt: bool = field(default=False, metadata=OPTIONAL)


def parts_of(name: str) -> tuple[str, str]:
    """Return the cluster and the timestamp in an archive's name, or two empty strings for any other name."""
    found = _NAME.fullmatch(name)
    return (found[1], found[2]) if found else ("", "")
