"""Facts of the follow-up read, which only a node with a problem gets: configuration files and their past."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timezone
from itertools import chain
from typing import Literal, cast

import yaml

from ...codec import OPTIONAL
from ..records import Section
from ..runtime.container_starts import ContainerStart, container_starts
from ..text.yaml_text import load_yaml
from .mirror_pods import Stored

__all__ = [
    "BLANKED",
    "COMPONENTS",
    "Available",
    "ConfigFile",
    "Form",
    "History",
    "LongRun",
    "OwnChange",
    "Package",
    "Peer",
    "Process",
    "package_changes",
    "parse",
]

COMPONENTS = ("runtime", "kubelet", "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
BLANKED = "blanked"  # what the node writes in place of a secret

# other: a file that a flag names and that may be a secret as a whole; only its state and time are known.
Form = Literal["manifest", "yaml", "kubeconfig", "toml", "json", "unit", "env", "other"]

_DPKG = re.compile(r"(\S+ \S+) (install|upgrade|remove) ([^ :]+)\S* (\S+) (\S+)")
_RPM = re.compile(r"(\S+)-(?:\d+:)?(\d[^\s:-]*-[^\s-]+)\.\w+")
_BOOT = re.compile(r"\d{4}-\d\d-\d\d \d\d:\d\d:\d\d")
_SAME_CHANGE = 5  # seconds after the change of a file in which a run writes its line in the journal
_SAME_BOOT = 120  # seconds between the start of a node and the first line of its journal


@dataclass(frozen=True)
class ConfigFile:
    """A file that says how a component runs."""

    path: str
    form: Form
    # as in FileFact; "withheld" means that the file exists, but its text stays on the node
    state: str = "ok"
    # the checksum of the file as it is on the node, with its secrets
    sha256: str = ""
    # epoch seconds on the node; for a missing file, when its directory changed
    changed: int = 0
    # without secrets, and with the same line numbers as the file
    text: str = field(default="", repr=False)


@dataclass(frozen=True)
class Package:
    """A package that was installed, upgraded or removed."""

    at: int
    name: str
    # the earlier version; empty if the package is new, or no log of rpm's package manager has it
    old: str
    # the new version; empty if the package was removed
    new: str


@dataclass(frozen=True)
class Process:
    """A component that is running."""

    started: int
    # the ID of a static pod's container
    container: str = ""
    # a static pod's command, without secrets
    command: tuple[str, ...] = ()


@dataclass(frozen=True)
class LongRun:
    """A run of a component that did not end at once."""

    began: int
    # 0 if no end was logged: the run goes on, or the power was cut
    ended: int = 0
    # nobody asked for its end
    has_failed: bool = False


@dataclass(frozen=True)
class OwnChange:
    """Something that a repair of Kuberevive has done on the node, according to the journal of its run."""

    at: int
    run: str
    # the kind of the repair
    kind: str
    # the file that it wrote or moved away, if any
    path: str = ""
    # of the file that the run has left there, or "missing"; empty if unknown
    sha256: str = field(default="", metadata=OPTIONAL)


@dataclass(frozen=True)
class Peer:
    """The files with which a component works on another node."""

    host: str
    files: tuple[ConfigFile, ...]
    # paths of the component's other files, which are not known to work, e.g. changed after its start
    unproven: tuple[str, ...] = ()


@dataclass(frozen=True)
class Available:
    """What a node has that a setting could name."""

    # path of a resolver file -> its name servers
    resolvers: dict[str, tuple[str, ...]] = field(default_factory=dict)
    # the paths of the kubelet's and the runtime's programs
    programs: tuple[str, ...] = ()
    # those that have a network configuration
    cni_directories: tuple[str, ...] = ()
    # of the runtimes that have containers of pods; only read if the kubelet's socket is missing
    sockets: tuple[str, ...] = ()
    pause_images: tuple[str, ...] = ()
    # those of containerd that work, and have unpacked images
    snapshotters: tuple[str, ...] = ()
    # ADDRESS/PREFIX of the addresses that the Node reports -> "nat", "vpn", "bridge", or "" for any other interface
    interfaces: dict[str, str] = field(default_factory=dict, metadata=OPTIONAL)
    # the address of an API server -> the source address of the route to it; empty without a route
    sources: dict[str, str] = field(default_factory=dict, metadata=OPTIONAL)


@dataclass(frozen=True)
class History:
    """What the follow-up read has found on one node. Times are epoch seconds there."""

    # by component
    files: dict[str, tuple[ConfigFile, ...]] = field(default_factory=dict)
    # controller's clock
    read_at: datetime | None = None
    # why the history could not be read, or empty
    why: str = ""
    now: int = 0
    # when the node's kubelet started for the first time
    set_up: int = 0
    # path -> its backups, the newest first
    copies: dict[str, tuple[ConfigFile, ...]] = field(default_factory=dict)
    # drop-in directory -> when a file was last added or removed
    directories: dict[str, int] = field(default_factory=dict)
    # by component
    processes: dict[str, Process] = field(default_factory=dict)
    # component -> the last long runs of its unit, the oldest first
    runs: dict[str, tuple[LongRun, ...]] = field(default_factory=dict)
    # of the pods that came from the API and got an address of their own
    pod_starts: tuple[ContainerStart, ...] = ()
    packages: tuple[Package, ...] = ()
    boots: tuple[int, ...] = ()
    # None if section stored was not read
    stored: Stored | None = None
    # by component
    peers: dict[str, Peer] = field(default_factory=dict)
    # the files that no component owns: /etc/hosts, /etc/resolv.conf, and the hosts.toml of registries
    host_files: tuple[ConfigFile, ...] = field(default=(), metadata=OPTIONAL)
    # those files on a node without a problem; only read if one of them has changed recently
    host_peer: Peer | None = field(default=None, metadata=OPTIONAL)
    available: Available = field(default_factory=Available, metadata=OPTIONAL)
    # the oldest first
    own_changes: tuple[OwnChange, ...] = field(default=(), metadata=OPTIONAL)

    def by_whom(self, path: str, at: int) -> str:
        """Return " by Kuberevive (KIND, run RUN)" if a repair has made this change of the file, or else ""."""
        files = chain(self.host_files, *self.files.values())
        present = next((file.sha256 for file in files if file.path == path), "")
        for change in reversed(self.own_changes):
            is_edited_since = bool(present and change.sha256) and present != change.sha256
            if change.path == path and 0 <= change.at - at <= _SAME_CHANGE and not is_edited_since:
                return f" by Kuberevive ({change.kind}, run {change.run})"
        return ""

    def last_ended_run(self, component: str) -> LongRun | None:
        """Return the last long run of the component's unit whose end was logged, or None."""
        return next((run for run in reversed(self.runs.get(component, ())) if run.ended), None)


def parse(section: Section) -> History:
    """Parse section changes."""
    times = {path: int(at) for at, path in (row.split(" ", 1) for row in section.all("time"))}
    sums = section.text("sums").splitlines()
    checksums = {path: checksum for checksum, __, path in (line.partition("  ") for line in sums)}

    def file(path: str, form: str) -> ConfigFile:
        fact = section.file(path)
        changed = times.get(path.rpartition("/")[0] if fact.state == "missing" else path, 0)
        kind = cast(Form, {"kubelet": "yaml", "table": "other"}.get(form, form))
        return ConfigFile(path, kind, fact.state, checksums.get(path, ""), changed, fact.content)

    files: dict[str, dict[str, ConfigFile]] = {}
    for component, form, path in (row.split(" ", 2) for row in section.all("config")):
        files.setdefault(component, {}).setdefault(path, file(path, form))
    forms = {each.path: each.form for own in files.values() for each in own.values()}
    copies: dict[str, dict[str, ConfigFile]] = {}
    for original, __, path in (row.partition("\t") for row in section.all("copy")):
        copies.setdefault(original, {})[path] = file(path, forms[original])
    host_files = files.pop("host", {})
    networked = set(section.text("networked").split())
    starts = container_starts(section.text("starts"))
    return History(
        files={name: tuple(own.values()) for name, own in files.items()},
        now=section.number("now"),
        set_up=min(map(int, section.all("set_up")), default=0),
        copies={path: tuple(each.values()) for path, each in copies.items()},
        directories={path: at for path, at in times.items() if path.endswith(".service.d")},
        processes={name: _process(section, name) for name in files if section.number(f"started.{name}")},
        runs={name: tuple(_long_run(*row.split()) for row in section.all(f"ran.{name}") if row) for name in files},
        pod_starts=tuple(start for start in starts if start.uid in networked and not start.is_static),
        packages=package_changes(section),
        boots=_boots(section),
        own_changes=tuple(_own_changes(section)),
        host_files=tuple(host_files.values()),
        available=_available(section),
    )


def _available(section: Section) -> Available:
    resolvers = (row.split() for row in section.all("has_resolver"))
    return Available(
        resolvers={path: tuple(servers) for path, *servers in resolvers},
        programs=tuple(section.all("has_program")),
        cni_directories=tuple(section.all("has_cni_directory")),
        sockets=tuple(section.all("has_socket")),
        pause_images=tuple(section.all("has_pause")),
        snapshotters=tuple(section.all("has_snapshotter")),
        interfaces=dict(row.partition(" ")[::2] for row in section.all("has_address")),
        sources=dict(row.partition(" ")[::2] for row in section.all("has_source")),
    )


def _own_changes(section: Section) -> Iterator[OwnChange]:
    for row in section.all("own_change"):
        with suppress(ValueError):  # a torn line
            time, run, kind, checksum, *path = row.rstrip(" ").split(" ", 4)
            yield OwnChange(_utc(time.removesuffix("Z")), run, kind, "".join(path), checksum.strip("-"))


def _process(section: Section, component: str) -> Process:
    command: tuple[str, ...] = ()
    with suppress(yaml.YAMLError, ValueError, TypeError):  # the process has ended meanwhile
        command = tuple(map(str, load_yaml(section.bodies.get(f"command.{component}", ("", 0))[0])))
    return Process(section.number(f"started.{component}"), section.value(f"container.{component}"), command)


def _long_run(began: str, ended: str, how: str = "") -> LongRun:
    return LongRun(_utc(began), 0 if ended == "-" else _utc(ended), how == "failed")


def _utc(text: str) -> int:
    """Convert an ISO time in UTC to seconds since the epoch."""
    return int(datetime.fromisoformat(text).replace(tzinfo=timezone.utc).timestamp())


def package_changes(section: Section) -> tuple[Package, ...]:
    """Parse the output of kr_packages, the oldest change first."""
    return tuple(sorted(_packages(section), key=lambda change: change.at))


def _packages(section: Section) -> Iterator[Package]:
    """Yield the package changes that dpkg and rpm have recorded."""
    for found in filter(None, map(_DPKG.fullmatch, section.all("dpkg"))):
        old, new = (version.replace("<none>", "") for version in found.group(4, 5))
        with suppress(ValueError):  # a torn line
            at = datetime.strptime(f"{found[1]} {section.value('zone')}", "%Y-%m-%d %H:%M:%S %z")
            yield Package(int(at.timestamp()), found[3], old, "" if found[2] == "remove" else new)
    for second, name, version in (row.split(" ", 2) for row in section.all("rpm")):
        yield Package(int(second), name, _earlier_rpm(section, name, version), version)


def _earlier_rpm(section: Section, name: str, version: str) -> str:
    """Return the last other version of the package that a log names, or ""."""
    logged = filter(None, map(_RPM.fullmatch, section.all("rpm_logged")))
    others = [found[2] for found in logged if found[1] == name and found[2] != version]
    return others[-1] if others else ""


def _boots(section: Section) -> tuple[int, ...]:
    """Return the known boot times, oldest first. With a journal in memory, only the last boot is known."""
    last = section.number("booted")
    logged = (_utc(found[0]) for found in map(_BOOT.search, section.all("boot")) if found)
    return tuple(sorted({*(at for at in logged if abs(at - last) > _SAME_BOOT), last} - {0}))
