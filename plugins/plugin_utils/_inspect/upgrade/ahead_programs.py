"""Facts about the programs of a node that may not fit each other: their versions, and the packages that own them."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from ..edits.history import Package, package_changes
from ..records import Section

__all__ = ["SECTION", "InstalledPackage", "Program", "Programs", "parse"]

SECTION = "ahead_programs"
_NAMES = ("kubelet", "containerd", "kube-apiserver")
_PRINTED_VERSION = re.compile(r"(?<!\S)v?(\d+\.\d+\.\d+)")
# Names and versions become words of a command, so none may look like an option or a pattern.
_VERSION = r"\d[\w.+:~^-]*"
_OWNER = re.compile(rf"(apt|dnf5?|yum|zypper|rpm) ([A-Za-z0-9][\w.+-]*) ({_VERSION})")
_CACHED = re.compile(rf"({_VERSION}) (/.+)")


@dataclass(frozen=True)
class InstalledPackage:
    """The package that owns a program. Versions are those of the package manager, such as 1.33.4-1.1."""

    # apt | dnf | dnf5 | yum | zypper | rpm
    manager: str
    name: str
    version: str
    # None if the package manager's log does not have the change to this version
    change: Package | None = None
    # the program that made the last change, and the user who asked for it; each empty if unknown
    changed_with: str = ""
    changed_for: str = ""
    # the versions in the repositories, as of their last refresh; None if they could not be listed
    offered: tuple[str, ...] | None = None
    # version -> its file in the package cache
    cached: dict[str, str] = field(default_factory=dict)
    # dnf or yum has versionlock
    can_hold: bool = False


@dataclass(frozen=True)
class Program:
    """A program that a unit starts. Versions are those that it prints, such as 1.33.4; empty if it printed none."""

    path: str
    version: str = ""
    # the version of its process, which an update leaves running
    running: str = ""
    # epoch seconds at which the file was written
    changed: int = 0
    # None if no package is known to own the file
    package: InstalledPackage | None = None


@dataclass(frozen=True)
class Programs:
    """What the follow-up read has found on one node."""

    # by name: kubelet, containerd, kube-apiserver
    found: dict[str, Program] = field(default_factory=dict)
    # the files that name a repository of Kubernetes for one minor version
    minor_repositories: tuple[str, ...] = ()
    # why the programs could not be read, or empty
    why: str = ""


def parse(section: Section) -> Programs:
    """Parse section ahead_programs."""
    found = {name: _program(section, name) for name in _NAMES if section.value(f"{name}.path")}
    return Programs(found, tuple(path for path in section.all("minor_repository") if path.startswith("/")))


def _program(section: Section, name: str) -> Program:
    return Program(
        path=section.value(f"{name}.path"),
        version=_version_in(section.value(f"{name}.version")),
        running=_version_in(section.value(f"{name}.running")),
        changed=section.number(f"{name}.changed"),
        package=_package(section, name),
    )


def _version_in(printed: str) -> str:
    found = _PRINTED_VERSION.search(printed)
    return found[1] if found else ""


def _package(section: Section, program: str) -> InstalledPackage | None:
    owner = _OWNER.fullmatch(section.value(f"{program}.package"))
    if owner is None:
        return None
    manager, name, version = owner.groups()
    changes = [change for change in package_changes(section) if (change.name, change.new) == (name, version)]
    # A reinstallation says nothing about the version from before.
    changes = [change for change in changes if change.old != version]
    command, __, user = section.value(f"{program}.by").partition(" ")
    offered = None
    if f"{program}.offered" in section.outputs:
        offered = tuple(line for line in section.lines(f"{program}.offered") if re.fullmatch(_VERSION, line))
    cached = filter(None, map(_CACHED.fullmatch, section.all(f"{program}.cached")))
    return InstalledPackage(
        manager,
        name,
        version,
        change=changes[-1] if changes else None,
        changed_with=command.rpartition("/")[2],
        changed_for="" if user == "unset" else user,
        offered=offered,
        cached={file[1]: file[2] for file in cached},
        can_hold=section.value(f"{program}.can_hold") == "yes",
    )
