"""Notes what belongs to the site on a node, and compares two such notes. The product's own probe is not used."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from typing import Literal

__all__ = ["SCRIPT", "Difference", "SiteState", "differences", "parse"]

SCRIPT = Path(__file__).with_suffix(".sh").read_text(encoding="utf-8")
_STEADY_MICROSECONDS = 15_000_000
_CONTAINER_LOG = re.compile(r"(?P<pod>[^_]+)_(?P<namespace>[^_]+)_(?P<container>.+)-(?P<id>[0-9a-f]{64})\.log")
# What docs/safety.md counts as belonging to Kubernetes, by the names that the lab's installers give it.
_OF_KUBERNETES = re.compile(r"kube|etcd|containerd|docker|/cni\b|\brunc\b|crictl|flannel|cilium|/log/(pods|containers)")
_KUBECONFIG_OF_A_USER = re.compile(r"/home/[^/]+/\.kube/")
_EMPTY_DIR = re.compile(r"/var/lib/kubelet/pods/(?P<uid>[^/]+)/volumes/kubernetes\.io~empty-dir/")
# Any change counts here. Elsewhere the site's programs write all the time, so only a loss counts.
_CONFIGURATION = ("/etc/", "/usr/", "/boot/", "/root/", "/home/", "/opt/")
_VOLUMES = "/opt/local-path-provisioner/"  # data, although below /opt
# A login, systemd and Ansible make and remove these by themselves.
_PASSING_FILES = re.compile(r"/(tmp|var/tmp|run|dev|sys|var/lib/systemd)/|.*/\.ansible/")
# So do PostgreSQL and the dump of the layout "site".
_PASSING_DATA = re.compile(r"/(pg_internal\.init|archive_status/\w+\.ready|app\.new)$")
_PASSING_UNITS = re.compile(r"(user|user-runtime-dir)@|dbus\.|systemd-(hostnamed|timedated|logind)\.")
_PASSING_MOUNTS = ("/run/", "/sys/", "/proc/", "/tmp/")

Subject = Literal["pod", "file", "unit", "mount", "swap"]


@dataclass(frozen=True)
class Difference:
    """One thing of the site that is not as it was."""

    subject: Subject
    name: str  # NAMESPACE/POD, a path, or a unit
    what: str
    pod: str = ""  # NAMESPACE/POD, of a pod and of a file in its emptyDir

    def __str__(self) -> str:
        return f"{self.subject} {self.name}: {self.what}"


@dataclass
class SiteState:
    """What a node has of the site's own."""

    pods: dict[str, str] = field(default_factory=dict)  # UID -> NAMESPACE/POD
    containers: dict[str, tuple[str, str]] = field(default_factory=dict)  # id -> NAMESPACE/POD and container
    running: set[str] = field(default_factory=set)  # the ids of all containers that have a process
    sizes: dict[str, int] = field(default_factory=dict)
    attributes: dict[str, str] = field(default_factory=dict)  # path -> type, mode, owner and the target of a link
    contents: dict[str, str] = field(default_factory=dict)  # path -> checksum
    units: dict[str, str] = field(default_factory=dict)  # active unit -> the id of its start
    young_units: set[str] = field(default_factory=set)
    mounts: dict[str, str] = field(default_factory=dict)  # path -> source and options
    swaps: set[str] = field(default_factory=set)
    has_full_disk: bool = False


def _is_file_of_the_site(path: str) -> bool:
    if _EMPTY_DIR.match(path) or _KUBECONFIG_OF_A_USER.match(path):
        return True
    return not _OF_KUBERNETES.search(path) and not _PASSING_FILES.match(path) and not _PASSING_DATA.search(path)


def parse(output: str) -> SiteState:
    """Read what SCRIPT has printed, and keep what belongs to the site."""
    state = SiteState()
    for line in output.splitlines():
        match line.split("\t"):
            case ["container", name] if (log := _CONTAINER_LOG.fullmatch(name)) and log["namespace"] != "kube-system":
                state.containers[log["id"]] = (f"{log['namespace']}/{log['pod']}", log["container"])
            case ["pod", directory] if directory.count("_") == 2:
                namespace, pod, uid = directory.split("_")
                state.pods[uid] = f"{namespace}/{pod}"
            case ["running", container]:
                state.running.add(container)
            case ["file", path, size, attributes] if _is_file_of_the_site(path):
                state.sizes[path] = int(size)
                state.attributes[path] = attributes
            case ["content", path, checksum]:
                state.contents[path] = checksum
            case ["unit", name, start, age] if not _OF_KUBERNETES.search(name) and not _PASSING_UNITS.match(name):
                state.units[name] = start
                if 0 <= float(age) < _STEADY_MICROSECONDS:
                    state.young_units.add(name)
            case ["mount", path, source] if not _OF_KUBERNETES.search(path) and not path.startswith(_PASSING_MOUNTS):
                state.mounts[path] = source
            case ["swap", path]:
                state.swaps.add(path)
            case ["full"]:
                state.has_full_disk = True
    return state


def differences(before: SiteState, after: SiteState) -> Iterator[Difference]:
    """Yield each application's container that has ended, and each file, unit, mount and swap area that differs."""
    for identifier, (pod, container) in before.containers.items():
        if identifier in before.running and identifier not in after.running:
            yield Difference("pod", pod, f"its container {container} has ended", pod)
    for path in sorted({*before.sizes, *after.sizes}):
        volume = _EMPTY_DIR.match(path)
        pod = before.pods.get(volume["uid"], "") if volume else ""
        if (what := _of_file(path, before, after)) and not pod.startswith("kube-system/"):
            yield Difference("file", path, what, pod)
    for unit in sorted({*before.units, *after.units} - before.young_units):
        if what := _change(before.units.get(unit), after.units.get(unit), "started", "stopped", "restarted"):
            yield Difference("unit", unit, what)
    for path in sorted({*before.mounts, *after.mounts}):
        if what := _change(before.mounts.get(path), after.mounts.get(path), "mounted", "unmounted", "mounted anew"):
            yield Difference("mount", path, what)
    for path in sorted(before.swaps ^ after.swaps):
        yield Difference("swap", path, "turned off" if path in before.swaps else "turned on")


def _change(before: object, after: object, added: str, removed: str, changed: str) -> str:
    if before == after:
        return ""
    if before is None:
        return added
    return removed if after is None else changed


def _of_file(path: str, before: SiteState, after: SiteState) -> str:
    def described(state: SiteState) -> tuple[int, str, str | None] | None:
        return (state.sizes[path], state.attributes[path], state.contents.get(path)) if path in state.sizes else None

    if path.startswith(_CONFIGURATION) and not path.startswith(_VOLUMES):
        return _change(described(before), described(after), "created", "deleted", "changed")
    if path not in before.sizes or PurePosixPath(path).suffix in (".pid", ".lock"):
        return ""
    if path not in after.sizes:
        return "deleted"
    return "cut short" if after.sizes[path] < before.sizes[path] else ""
