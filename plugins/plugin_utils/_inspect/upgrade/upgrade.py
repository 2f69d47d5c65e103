"""Facts about upgrades: the signs that every inspection reports, and what the follow-up read adds to them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from ...codec import OPTIONAL
from ..records import Section
from ..text.versions import numbers_of

__all__ = [
    "BACKUP",
    "KUBELET_BACKUP",
    "STAGED",
    "Directory",
    "UpgradeFacts",
    "UpgradeSigns",
    "parse",
    "parse_data_version",
    "parse_signs",
]

# How the names of kubeadm's directories begin. It has the new manifests that are not installed yet:
STAGED = "kubeadm-upgraded-manifests"
# It has the manifests that one try has replaced:
BACKUP = "kubeadm-backup-manifests"
# It has the kubelet's earlier configuration. kubeadm makes it after all manifests, and before the add-ons:
KUBELET_BACKUP = "kubeadm-kubelet-config"
_NAME = re.compile(r"[\w.-]+")


@dataclass(frozen=True)
class UpgradeSigns:
    """What tells, at no cost, whether an upgrade is worth a closer look."""

    # Of a running `kubeadm upgrade apply` or `kubeadm upgrade node`; 0 if none was seen.
    pid: int = 0
    # The seconds for which that process has run.
    runs_for: int = 0
    # The name of the newest of kubeadm's directories; empty if none was seen.
    newest: str = ""


@dataclass(frozen=True)
class Directory:
    """A directory that kubeadm has made in /etc/kubernetes/tmp."""

    name: str
    # The seconds since a file came or went.
    age: int
    # Component -> the image in its manifest, or "" if a power cut has left the file without one.
    images: dict[str, str] = field(default_factory=dict)
    # The seconds since the manifest of the API server was moved here, which is not kubeadm's last move; 0 if not known.
    apiserver_age: int = field(default=0, metadata=OPTIONAL)


@dataclass(frozen=True)
class UpgradeFacts:
    """The versions on one node, as the programs say them, without "v". An empty version is not known."""

    # Why the node could not be read, or empty.
    unread: str = ""
    # Program -> the version of its running process: the kubelet, etcd, and the control plane.
    running: dict[str, str] = field(default_factory=dict)
    # The installed programs.
    kubelet: str = ""
    kubeadm: str = ""
    # The seconds since kubeadm was installed.
    kubeadm_age: int = 0
    # The seconds since the node has booted.
    boot_age: int = 0
    # The tag of the image of etcd that this kubeadm installs by default.
    kubeadm_etcd: str = ""
    # MAJOR.MINOR of the oldest etcd that can start on the member's database: its cluster or storage version.
    etcd_data: str = ""
    # The newest first.
    directories: tuple[Directory, ...] = ()
    # The versions to which a recovery has begun to finish an upgrade on this node.
    finishing: tuple[str, ...] = ()
    # The installer that runs kubeadm with its own settings, such as Kubespray.
    installer: str = ""
    # Whether that installer is at work on the node; None if no sign of that was seen.
    installer_runs: bool | None = None
    # kubernetesVersion in kubeadm-config, as this node's API server has it.
    configured: str = ""
    # "kube-proxy" and "coredns" -> the image of the add-on.
    addons: dict[str, str] = field(default_factory=dict)

    def named(self, beginning: str) -> tuple[Directory, ...]:
        """Return the directories of one kind, such as BACKUP, the newest first."""
        return tuple(directory for directory in self.directories if directory.name.startswith(beginning))


def parse_signs(section: Section) -> UpgradeSigns:
    """Parse what upgrade_signs.sh has added to the section kubelet."""
    return UpgradeSigns(
        pid=section.number("kubeadm_pid"),
        runs_for=section.number("kubeadm_runs_for"),
        newest=section.value("upgrade_directory"),
    )


def parse(values: Mapping[str, str], lines: Iterable[str]) -> UpgradeFacts:
    """Parse the values and the other lines that upgrade.sh prints."""
    rows = [line.split() for line in lines]
    return UpgradeFacts(
        running=_with_prefix(values, "running."),
        kubelet=values.get("kubelet", ""),
        kubeadm=values.get("kubeadm", "").removeprefix("v"),
        kubeadm_age=_seconds(values.get("kubeadm_age", "")),
        boot_age=_seconds(values.get("boot_age", "")),
        kubeadm_etcd=values.get("kubeadm_etcd", ""),
        etcd_data=parse_data_version(values),
        directories=_directories(rows),
        finishing=tuple(row[1].removeprefix("v").removesuffix(".log") for row in rows if row[:-1] == ["finishing"]),
        installer=values.get("installer", ""),
        installer_runs=True if values.get("installer_runs") else None,
        configured=values.get("configured", ""),
        addons=_with_prefix(values, "addon."),
    )


def parse_data_version(values: Mapping[str, str]) -> str:
    """Return the newer of the versions that data_version.sh prints, or ""."""
    return max(values.get("etcd_data", "").split(), key=numbers_of, default="")


def _seconds(text: str) -> int:
    return int(text) if text.isdecimal() else 0


def _with_prefix(values: Mapping[str, str], prefix: str) -> dict[str, str]:
    return {name.removeprefix(prefix): value for name, value in values.items() if name.startswith(prefix) and value}


def _directories(rows: Iterable[list[str]]) -> tuple[Directory, ...]:
    """Return the directories with their manifests. One whose name kubeadm would not choose is left out."""
    found: list[Directory] = []
    images: dict[str, str] = {}
    for kind, *words in filter(None, rows):
        if kind == "directory":
            images = {}
            if len(words) == 3 and _NAME.fullmatch(words[2]):
                age, apiserver_age, name = words
                found.append(Directory(name, int(age), images, int(apiserver_age)))
        elif kind == "manifest" and words:
            images[words[0]] = "".join(words[1:2])
    return tuple(found)
