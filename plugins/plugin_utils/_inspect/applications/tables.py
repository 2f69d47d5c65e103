"""The tables of workloads and pods, as pod_reads.sh prints them, and their paths in the API.

A healthy cluster only costs the tables in OVERVIEW. Their rows have no metadata, which is ten times as large, and so no
namespace either.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any
from urllib.parse import quote

from ..lists import Listed
from ..text.logs import moment

__all__ = ["KINDS", "OVERVIEW", "Owner", "Row", "epoch", "named", "of_pod", "on_nodes", "path_of", "pods_of", "rows_of"]

KINDS = ("Deployment", "StatefulSet", "DaemonSet", "Pod")
_CACHED = "resourceVersion=0"
_OF_A_SET = "statefulset.kubernetes.io/pod-name"
# The pods of Deployments, StatefulSets, DaemonSets and Jobs have one of these labels.
_WITHOUT_WORKLOAD = quote("!pod-template-hash,!controller-revision-hash,!job-name", "")
_ALL = {kind: f"/apis/apps/v1/{kind.lower()}s?{_CACHED}" for kind in KINDS[:3]}
_ALL["Pod"] = f"/api/v1/pods?{_CACHED}&labelSelector={_WITHOUT_WORKLOAD}"
# The kind and the path of each table. A pod that is to run always only succeeds if its node shuts down.
OVERVIEW = (
    *((kind, f"{_ALL[kind]}&includeObject=None") for kind in KINDS[:3]),
    ("Pod", f"{_ALL['Pod']}&includeObject=None&fieldSelector=status.phase%21%3DSucceeded"),
    ("Pod", f"{_ALL['Pod']}&includeObject=None&fieldSelector=status.phase%3DSucceeded,spec.restartPolicy%3DAlways"),
)
_SINGLY = 40  # names or nodes that are asked for one by one; for more, the whole table is cheaper


@dataclass(frozen=True)
class Owner:
    """The controller of an object, as its ownerReferences name it."""

    api_version: str
    kind: str
    name: str


@dataclass(frozen=True)
class Row:
    """A workload or a pod as `kubectl get -o wide` shows it."""

    kind: str
    name: str
    # Pods. A pod itself is 1 of 1, or 0 of 1.
    ready: int = 0
    wanted: int = 0
    # The metadata, which not every table has.
    space: str = ""
    uid: str = ""
    generate_name: str = ""
    labels: Mapping[str, str] = field(default_factory=dict)
    created: int = 0
    owner: Owner | None = None
    # Of a workload.
    images: tuple[str, ...] = ()
    selector: str = ""
    # Of a pod.
    status: str = ""
    node: str = ""
    has_ended: bool = False

    @property
    def object(self) -> str:
        """Return kind/NAMESPACE/NAME."""
        return f"{self.kind.lower()}/{self.space}/{self.name}"

    @property
    def revision(self) -> str:
        """Return the hash of a pod's template, or ""."""
        return self.labels.get("pod-template-hash") or self.labels.get("controller-revision-hash", "")

    @property
    def workload(self) -> str:
        """Return the object of a pod's workload. That is the pod itself, unless its labels name a controller."""
        if not self.revision:
            return self.object
        if "pod-template-hash" in self.labels:
            return f"deployment/{self.space}/{self.generate_name.removesuffix(f'-{self.revision}-')}"
        return f"{'statefulset' if _OF_A_SET in self.labels else 'daemonset'}/{self.space}/{self.generate_name[:-1]}"


def named(kind: str, names: Collection[str] | None) -> list[str]:
    """Return the paths of tables with metadata that have the workloads with these names, or all for None."""
    if names is None or len(names) > _SINGLY:
        return [_ALL[kind]]
    return [f"{_ALL[kind]}&fieldSelector=metadata.name%3D{quote(name, '')}" for name in sorted(names)]


def of_pod(name: str) -> str:
    """Return the path of a table that has the pod NAMESPACE/NAME, or no row."""
    space, __, own = name.partition("/")
    return f"/api/v1/namespaces/{space}/pods?{_CACHED}&fieldSelector=metadata.name%3D{quote(own, '')}"


def on_nodes(nodes: Collection[str]) -> list[str]:
    """Return the paths of tables that have the pods of these nodes, and perhaps others."""
    every = f"/api/v1/pods?{_CACHED}"
    return [every] if len(nodes) > _SINGLY else [f"{every}&fieldSelector=spec.nodeName%3D{n}" for n in sorted(nodes)]


def pods_of(workload: Row) -> str:
    """Return the path of a table that has the workload's pods, and perhaps others."""
    return f"/api/v1/namespaces/{workload.space}/pods?{_CACHED}&labelSelector={quote(workload.selector, '')}"


def path_of(row: Row) -> str:
    """Return the path of the object itself."""
    return f"/{'api' if row.kind == 'Pod' else 'apis/apps'}/v1/namespaces/{row.space}/{row.kind.lower()}s/{row.name}"


def rows_of(kind: str, listed: Listed) -> Iterator[Row]:
    """Parse a table of this kind. Of an unknown kind, only the name and the metadata are parsed."""
    for short in (json.loads(line) for line in listed.lines if line.startswith("{")):
        row, cells = _with_metadata(kind, short), short["cells"]
        if kind == "Pod":
            is_ready = cells[2] == "Running" and all(map(_is_whole, (cells[1], *cells[8:9])))  # and its readiness gates
            node, has_ended = cells[6].removeprefix("<none>"), short.get("type") == "Completed"
            yield replace(row, ready=int(is_ready), wanted=1, status=cells[2], node=node, has_ended=has_ended)
        elif kind == "StatefulSet":  # its table has no selector
            ready, wanted = map(int, cells[1].split("/"))
            yield replace(row, ready=ready, wanted=wanted, images=tuple(cells[-1].split(",")), selector=_OF_A_SET)
        elif kind in ("Deployment", "DaemonSet", "ReplicaSet"):
            ready, wanted = map(int, cells[1].split("/") if kind == "Deployment" else (cells[3], cells[1]))
            yield replace(row, ready=ready, wanted=wanted, images=tuple(cells[-2].split(",")), selector=cells[-1])
        else:
            yield row


def _with_metadata(kind: str, short: Mapping[str, Any]) -> Row:
    owner = short.get("controller")
    return Row(
        kind,
        short["cells"][0],
        space=short.get("namespace", ""),
        uid=short.get("uid", ""),
        generate_name=short.get("generateName", ""),
        labels=short.get("labels", {}),
        created=epoch(short.get("creationTimestamp")),
        owner=Owner(owner["apiVersion"], owner["kind"], owner["name"]) if owner else None,
    )


def epoch(text: str | None) -> int:
    """Convert a time of the API to epoch seconds. Return 0 for no time."""
    at = moment(text or "")
    return int(at.timestamp()) if at else 0


def _is_whole(fraction: str) -> bool:
    return len(set(fraction.split("/"))) == 1
