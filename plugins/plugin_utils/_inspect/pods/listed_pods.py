"""The pods that pod_replace.sh lists."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from urllib.parse import parse_qs

__all__ = ["ListedPod", "parse_pods"]

_Row = Mapping[str, list[str]]


@dataclass(frozen=True)
class ListedPod:
    """The fields that decide whether a pod may be replaced."""

    namespace: str
    name: str
    uid: str
    # The kind and name of its controller; empty if it has none.
    kind: str
    owner: str
    # The label k8s-app.
    app: str
    account: str
    # Epoch seconds; None if no kubelet has accepted the pod yet.
    started: float | None
    # Seconds that the pod may take to stop.
    grace: int
    is_ready: bool
    is_ending: bool
    has_host_network: bool
    # Whether its mounts propagate to the node.
    shares_mounts: bool
    volume_types: frozenset[str]
    host_paths: tuple[str, ...]
    images: tuple[str, ...]
    node: str
    node_reports: bool
    node_takes_pods: bool

    @property
    def workload(self) -> str:
        """Return the name of the pod's controller for messages, or that of the pod if it has none."""
        return f"{self.kind or 'Pod'} {self.namespace}/{self.owner or self.name}"


def parse_pods(lines: Sequence[str]) -> list[ListedPod]:
    """Return the pods in the script's output, each with the state of its node."""

    def rows(prefix: str) -> list[_Row]:
        return [parse_qs(line.removeprefix(prefix)) for line in lines if line.startswith(prefix)]

    nodes = {_first(row, "name"): row for row in rows("node ")}
    return [_pod(row, nodes.get(_first(row, "node"), {})) for row in rows("pod ")]


def _first(row: _Row, key: str) -> str:
    """Return the first value of `key` without unprintable characters, or ""."""
    return "".join(filter(str.isprintable, row.get(key, [""])[0]))


def _pod(row: _Row, node: _Row) -> ListedPod:
    started = _first(row, "started")
    return ListedPod(
        namespace=_first(row, "namespace"),
        name=_first(row, "name"),
        uid=_first(row, "uid"),
        kind=_first(row, "kind"),
        owner=_first(row, "owner"),
        app=_first(row, "app"),
        account=_first(row, "account"),
        started=datetime.fromisoformat(started).timestamp() if started else None,
        grace=int(float(_first(row, "grace") or 0)),
        is_ready=_first(row, "ready") == "True" and "ending" not in row,
        is_ending="ending" in row,
        has_host_network="host_network" in row,
        shares_mounts="Bidirectional" in row.get("propagation", ()),
        volume_types=frozenset(row.get("volume", ())),
        host_paths=tuple(row.get("path", ())),
        images=tuple(row.get("image", ())),
        node=_first(row, "node"),
        node_reports=_first(node, "ready") in ("True", "False"),
        node_takes_pods=_first(node, "ready") == "True" and "cordoned" not in node,
    )
