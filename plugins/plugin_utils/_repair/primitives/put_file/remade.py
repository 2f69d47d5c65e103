"""Chooses the source of a file that no peer can give: the backup, the cluster's own record, or a default. Pure.

None of them is known to be what the node had last, so each needs a consent.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import NamedTuple

from ...._diagnose.views.backups import describe_backup, saved, saved_file
from ...._diagnose.views.leases import kubelet_version
from ....model import Cluster, Node, Step
from ...consents import names_in
from ...file_change import FileChange, copy_of, new_text
from ...registry import Refuse

__all__ = ["RECREATE", "Remade", "first_source", "is_recreating", "need_recreate", "planned_file"]

RECREATE = "config.recreate"  # a consent


class Remade(NamedTuple):
    """The content of a lost file."""

    # Ends the sentence "restore PATH from …".
    origin: str
    # Empty if the step takes the file from another node or the backup.
    text: str = ""


def first_source(node: Node, cluster: Cluster, path: str, others: Iterable[Remade]) -> Remade | None:
    """Return the node's own file in the backup, unless the node was upgraded since; or else the first of the others."""
    machine = saved(node, cluster)
    if machine is not None and saved_file(node, cluster, path) and machine.has_kubelet(kubelet_version(node, cluster)):
        return Remade(describe_backup(cluster))
    return next(iter(others), None)


def need_recreate(cluster: Cluster, files: Mapping[str, Remade]) -> str:
    """Return the consent for these files by path, or "" if there are none. Refuse without it, and show their texts."""
    if not files:
        return ""
    if RECREATE not in cluster.allow:
        reason = "; ".join(f"{path} can be made again from {file.origin}" for path, file in files.items())
        diff: list[str] = []
        for path, file in files.items():
            diff += [f"{path}:", *(f"+ {line}" for line in file.text.splitlines())] if file.text else []
        raise Refuse(reason, RECREATE, diff=tuple(diff), covers=list(files))
    return RECREATE


def is_recreating(step: Step) -> bool:
    """Tell whether the step makes a file again that no node has."""
    return RECREATE in names_in(step.consent)


def planned_file(path: str, text: str) -> FileChange:
    """Declare for --diff a file with this text, or without one the file of the backup."""
    return new_text(path, text) if text else copy_of(path, ())
