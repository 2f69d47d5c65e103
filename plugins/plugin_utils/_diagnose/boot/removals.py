"""The paths that a start needs, and that the next boot deletes: by a rule of tmpfiles.d, or by a script. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import PurePosixPath

from ..._inspect.boot.boot import Row
from ..workloads.pod_needs import has_network_pods
from .differences import Difference, comment_out
from .machine import Machine

__all__ = ["is_deleted", "removals"]

# These are empty after each boot, or programs write them then.
_MADE_ANEW = ("/run/", "/var/run/", "/etc/resolv.conf")


def removals(machine: Machine) -> Iterator[Difference]:
    """Yield each new line that deletes a needed path. What an older line deletes has come back since the last boot."""
    needed = dict(_needed(machine))
    for row, pattern, is_recursive in _deletions(machine):
        lost = next((path for path in needed if _is_hit(PurePosixPath(path), pattern, is_recursive)), None)
        if lost and machine.boot.is_newer(row.path):
            is_installed = needed[lost] == "cni" and has_network_pods(machine.cluster)
            user = "the pod network" if needed[lost] == "cni" else needed[lost]
            summary = f"{row.place} deletes {lost}, which {user} needs"
            yield Difference("boot.path_lost", summary, "risk" if is_installed else "fails", (comment_out(row),))


def is_deleted(machine: Machine, path: str) -> bool:
    """Tell whether any line deletes the path at boot."""
    return any(_is_hit(PurePosixPath(path), pattern, is_recursive) for __, pattern, is_recursive in _deletions(machine))


def _needed(machine: Machine) -> Iterator[tuple[str, str]]:
    """Yield each existing path that a start needs, with its user."""
    boot, kubelet = machine.boot, machine.node.kubelet
    for need in (need for need in boot.needs if need.what != "staticPodPath"):
        if boot.paths.get(need.path) != "missing" and not need.path.startswith(_MADE_ANEW):
            # Of a directory, its content is needed.
            yield (f"{need.real}/*" if boot.paths.get(need.path) == "directory" else need.real), need.user
    for pod in kubelet.pods if kubelet else ():
        yield from ((path, pod.pod or "kubelet") for path in pod.paths)


def _deletions(machine: Machine) -> Iterator[tuple[Row, str, bool]]:
    """Yield each line that deletes something, its pattern, and whether directories are deleted with their content."""
    if machine.runs("systemd-tmpfiles-setup.service"):
        for row in machine.in_order("tmpfiles"):
            kind, path = row.text.split()[:2]
            yield row, f"{path.rstrip('/')}/*" if kind[0] == "D" else path, kind[0] != "r"
    for command in machine.systemd.run_at_boot("rm"):
        is_recursive = any(word[0] == "-" and "r" in word.lower().replace("--force", "") for word in command.words)
        yield from ((command.row, word, is_recursive) for word in command.words if word.startswith("/"))


def _is_hit(path: PurePosixPath, pattern: str, is_recursive: bool) -> bool:
    return any(place.match(pattern) for place in (path, *(path.parents if is_recursive else ())))
