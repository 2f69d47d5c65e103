"""The Deployments, StatefulSets and DaemonSets of all namespaces, and the pods of those that are not ready."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple
from urllib.parse import quote

from ..lists import Listed, read_lists, why_unread

__all__ = ["PATHS", "Counted", "PodRow", "counted_in", "pods_in"]

_KINDS = ("Deployment", "StatefulSet", "DaemonSet")
PATHS = tuple(f"/apis/apps/v1/{kind.lower()}s" for kind in _KINDS)


@dataclass(frozen=True)
class Counted:
    """A workload that wants at least one pod."""

    kind: str
    # NAMESPACE/NAME
    name: str
    ready: int
    wanted: int
    # A label selector that matches its pods, and perhaps others.
    selector: str

    @property
    def pods_path(self) -> str:
        """Return the API path of a list that has its pods."""
        return f"/api/v1/namespaces/{self.name.partition('/')[0]}/pods?labelSelector={quote(self.selector, '')}"

    def owns(self, generate_name: str) -> bool:
        """Tell whether a pod with this generateName is one of its pods."""
        of_replica_set = "[a-z0-9]+-" if self.kind == "Deployment" else ""
        return bool(re.fullmatch(f"{re.escape(self.name.partition('/')[2])}-{of_replica_set}", generate_name))


class PodRow(NamedTuple):
    """A pod as `kubectl get -o wide` shows it."""

    are_containers_ready: bool
    status: str
    # Empty if the pod has no node.
    node: str


def counted_in(text: str) -> tuple[list[Counted], str]:
    """Parse the answer to PATHS. Return the workloads, or why they are unknown."""
    lists = read_lists(text, len(PATHS))
    if why := why_unread(lists):
        return [], why
    found = (_counted(kind, row) for kind, each in zip(_KINDS, lists, strict=False) for row in _rows(each))
    return [each for each in found if each.wanted], ""


def pods_in(text: str, workloads: Sequence[Counted]) -> Iterator[list[PodRow] | None]:
    """Parse the answer to the pods_path of each workload. Yield its pods, or None if they were not read."""
    for workload, listed in zip(workloads, read_lists(text, len(workloads)), strict=False):
        own = (row["cells"] for row in _rows(listed) if workload.owns(row.get("generateName", "")))
        yield None if listed.why else [_pod(cells[1], cells[2], cells[6]) for cells in own]


def _rows(listed: Listed) -> Iterable[dict[str, Any]]:
    return (json.loads(line) for line in listed.lines if line.startswith("{"))


def _counted(kind: str, row: dict[str, Any]) -> Counted:
    cells = row["cells"]
    ready, wanted = (cells[3], cells[1]) if kind == "DaemonSet" else cells[1].split("/")
    selector = "statefulset.kubernetes.io/pod-name" if kind == "StatefulSet" else cells[-1]  # that table has none
    return Counted(kind, f"{row['namespace']}/{cells[0]}", int(ready), int(wanted), selector)


def _pod(ready: str, status: str, node: str) -> PodRow:
    return PodRow(len(set(ready.split("/"))) == 1, status, "" if node == "<none>" else node)
