"""The directories of a node that its pods use, as volumes.sh reports them."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import NamedTuple

from ..records import Section

__all__ = ["Directory", "Place", "Use", "VolumeFacts", "parse", "unescaped"]

_OF_KUBELET = re.compile(r"/pods/([0-9a-f-]+)/(volumes/kubernetes\.io~local-volume|volume-subpaths)/([^/]+)")


class Directory(NamedTuple):
    """A directory itself, whichever paths lead to it."""

    # MAJOR:MINOR
    device: str
    # from the top of its file system
    root: str


class Place(NamedTuple):
    """A mount of the machine."""

    id: str
    parent: str
    shows: Directory
    point: str
    fstype: str


class Use(NamedTuple):
    """A local volume, a writable hostPath, or the subPath of any volume, as one container has it."""

    # the UID of the pod
    pod: str
    # empty if unknown
    container: str
    is_running: bool
    # Only known for a hostPath without subPath.
    path: str
    # Only known for the others: the name of the PersistentVolume, or else that in the pod.
    name: str = ""
    # What is mounted; None if nothing is.
    directory: Directory | None = None
    is_subpath: bool = False


@dataclass(frozen=True)
class VolumeFacts:
    """What a node knows of the volumes of its pods."""

    uses: tuple[Use, ...] = ()
    places: tuple[Place, ...] = ()
    # UID -> NAMESPACE/NAME, or the UID again, for each pod that has had a container.
    pods: dict[str, str] = field(default_factory=dict)
    # The pods of which the runtime has no record. Only known if a mount may be missing.
    unrecorded: tuple[str, ...] = ()
    # A container runs that is not of a static pod.
    has_running_pods: bool = False
    # Local volume -> its path, from the kubelet's log.
    logged: dict[str, str] = field(default_factory=dict)
    # Path -> where its symbolic links lead.
    links: dict[str, str] = field(default_factory=dict)
    # The mount points that fstab mounts at boot, or on demand.
    listed: tuple[str, ...] = ()
    # The names of the enabled mount units.
    enabled: tuple[str, ...] = ()
    # The mount points with noauto in fstab, and those of them that are empty and not mounted.
    noauto: tuple[str, ...] = ()
    idle: tuple[str, ...] = ()
    # The empty directories that are a local volume of a pod that does not run, or are all that is left of its path.
    bare: tuple[str, ...] = ()
    # The mount points of the mount units and ZFS datasets that are not mounted.
    inactive: tuple[str, ...] = ()


def parse(section: Section, inactive: Iterable[str]) -> VolumeFacts:
    """Parse the volumes from the records of section host. See VolumeFacts for `inactive`."""
    rows = [line.split("\t") for line in section.text("volumes").split("\n")]

    def of(kind: str, count: int) -> list[list[str]]:
        return [row[1:] for row in rows if row[0] == kind and len(row) == count + 1]

    names = {uid: f"{space}/{name}" for space, name, uid in _split(section.all("pod_name"), "_", 3)}
    pods = {uid: names.get(uid, uid) for uid in section.all("pod")}
    # The runtime's database keeps deleted records. A pod that has never started has only the kubelet's directories.
    uses = [use for row in of("use", 5) if (use := _use(*row)).pod in pods or use.directory]
    directories = [_use("", "-", "no", "-", path) for path in section.all("volume_directory")]
    # Only the kubelet's directories tell a subPath of a hostPath from that of a ConfigMap or a CSI volume.
    own = {(use.pod, use.name) for use in (*uses, *directories) if not use.is_subpath}
    own |= {(use.pod, use.name) for use in directories}
    uses = [use for use in uses if not use.is_subpath or use.directory or (use.pod, use.name) in own]
    unrecorded = pods.keys() - {uid for (uid,) in of("seen", 1)} if section.value("volumes_read") == "doubt" else set()
    return VolumeFacts(
        uses=(*uses, *directories),
        places=tuple(
            Place(number, parent, Directory(device, unescaped(root)), unescaped(point), fstype)
            for number, parent, device, root, point, fstype in of("place", 6)
        ),
        pods=pods,
        unrecorded=tuple(sorted(uid for uid in unrecorded if not _is_static(uid))),
        has_running_pods=["pods_run"] in rows,
        logged={row[0]: row[1] for row in _split(section.all("volume_path"), " ", 2)},
        links={path: real or "/" for path, real in _split(section.all("leads"), "\t", 2)},
        listed=tuple(unescaped(point) for (point,) in of("listed", 1)),
        enabled=section.all("enabled_mount"),
        noauto=tuple(unescaped(point) for (point,) in of("noauto", 1)),
        idle=tuple(map(unescaped, section.all("idle_mount"))),
        bare=section.all("bare"),
        inactive=tuple(inactive),
    )


def unescaped(path: str) -> str:
    """Return a path of fstab or of the kernel's tables with its octal escapes decoded."""
    return re.sub(r"\\([0-7]{3})", lambda found: chr(int(found[1], 8)), path)


def _is_static(uid: str) -> bool:
    """Tell whether the UID is that of a static pod, which is a hash."""
    return "-" not in uid


def _split(lines: tuple[str, ...], separator: str, count: int) -> list[list[str]]:
    return [parts for line in lines if len(parts := line.split(separator, count - 1)) == count]


def _use(pod: str, container: str, runs: str, mounted: str, source: str) -> Use:
    found = re.fullmatch(r"(\d+:\d+):(/.*)", mounted)
    directory = Directory(found[1], unescaped(found[2])) if found else None
    container, is_running = container.strip("-"), runs == "yes"
    if named := _OF_KUBELET.search(source):
        return Use(named[1], container, is_running, "", named[3], directory, named[2] == "volume-subpaths")
    path = re.sub(r"\\u([0-9a-f]{4})", lambda code: chr(int(code[1], 16)), source)
    return Use(pod, container, is_running, re.sub("/+", "/", path).rstrip("/") or "/", "", directory)
