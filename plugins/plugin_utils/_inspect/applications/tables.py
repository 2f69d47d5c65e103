"""The tables of workloads and pods, as pod_reads.sh prints them, and their paths in the API.

Every diagnosis reads the tables in OVERVIEW and KEPT. The rows of the built-in workloads and of their pods have no
metadata, which is ten times as large, and so no namespace either.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any
from urllib.parse import quote

from ..lists import Listed
from ..text.logs import moment

__all__ = [
    "BUILT_IN",
    "CACHED",
    "KEPT",
    "LOOSE_SETS",
    "OVERVIEW",
    "Owner",
    "Row",
    "completed_in",
    "epoch",
    "in_spaces",
    "named",
    "of_pod",
    "on_nodes",
    "path_of",
    "pods_of",
    "pods_of_job",
    "revisions_of",
    "rows_of",
]

BUILT_IN = ("Deployment", "StatefulSet", "DaemonSet")
CACHED = "resourceVersion=0"
_OF_A_SET = "statefulset.kubernetes.io/pod-name"
# The pods of the built-in workloads have one of these labels, and so do those of some other controllers.
_HASH, _REVISION = "pod-template-hash", "controller-revision-hash"
_NOT_SUCCEEDED = "status.phase!=Succeeded"


def _pods(labels: str, fields: str, within: str = "") -> str:
    """Return the path of a table of pods without those of Jobs. `within` is empty, or namespaces/NAME/."""
    selector = quote(",".join(filter(None, (labels, "!job-name"))), "")
    return f"/api/v1/{within}pods?{CACHED}&labelSelector={selector}&fieldSelector={quote(fields, '')}"


_ALL = {kind: f"/apis/apps/v1/{kind.lower()}s?{CACHED}" for kind in BUILT_IN}
_ALL["Pod"] = _pods("", _NOT_SUCCEEDED)
# The ReplicaSets that have no Deployment.
LOOSE_SETS = f"/apis/apps/v1/replicasets?{CACHED}&labelSelector=%21{_HASH}"
# What outlives the pods of a controller: claims, and revisions but those of StatefulSets and DaemonSets.
KEPT = (
    f"/api/v1/persistentvolumeclaims?{CACHED}",
    f"/apis/apps/v1/controllerrevisions?{CACHED}&labelSelector=%21controller.kubernetes.io%2Fhash%2C%21{_REVISION}",
)
# The kind and the path of each table.
OVERVIEW = (
    *((kind, f"{_ALL[kind]}&includeObject=None") for kind in BUILT_IN),
    ("ReplicaSet", LOOSE_SETS),
    ("Pod", _pods(f"!{_HASH},!{_REVISION}", _NOT_SUCCEEDED)),
    ("Pod", _pods("", "status.phase=Succeeded,spec.restartPolicy=Always")),  # servers that a shutdown has ended
    ("Pod", f"{_pods(_REVISION, _NOT_SUCCEEDED)}&includeObject=None"),
    ("Pod", f"{_pods(f'{_HASH},!{_REVISION}', _NOT_SUCCEEDED)}&includeObject=None"),
)
# The API groups and kinds of controllers whose pods are meant to end. Any other may own a virtual machine.
_OF_TASKS = (
    ("batch", "Job"),
    ("argoproj.io", "Workflow"),
    ("tekton.dev", "PipelineRun"),
    ("tekton.dev", "TaskRun"),
    ("actions.github.com", "EphemeralRunner"),
)
_SINGLY = 40  # names or nodes that are asked for one by one; for more, the whole table is cheaper


@dataclass(frozen=True)
class Owner:
    """The controller of an object, as its ownerReferences name it."""

    api_version: str
    kind: str
    name: str

    @property
    def runs_tasks(self) -> bool:
        """Tell whether its pods are known to be tasks, which serve nobody."""
        return (self.api_version.partition("/")[0], self.kind) in _OF_TASKS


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
    # Of a workload, once they are known: the pods that count, and the revisions of its template.
    members: tuple[Row, ...] = ()
    revisions: tuple[Row, ...] = ()
    # Of a workload that is not built in: when somebody created it. A controller's row has that controller as `owner`.
    born: int = 0
    # Of a controller that lacks pods: what its own status says. See Workload.
    unready_since: int = 0
    has_stopped: bool = False

    @property
    def full_name(self) -> str:
        """Return NAMESPACE/NAME."""
        return f"{self.space}/{self.name}"

    @property
    def object(self) -> str:
        """Return kind/NAMESPACE/NAME."""
        return f"{self.kind.lower()}/{self.full_name}"

    @property
    def is_built_in(self) -> bool:
        """Tell whether this is a Deployment, StatefulSet or DaemonSet of Kubernetes itself."""
        return self.kind in BUILT_IN and bool(self.selector)  # the row of another controller has none

    @property
    def revision(self) -> str:
        """Return the hash of a pod's template, or ""."""
        return self.labels.get(_HASH) or self.labels.get(_REVISION, "")

    @property
    def workload(self) -> str:
        """Return the object of a pod's built-in workload, or "" if it has none."""
        if self.owner is None or self.owner.api_version != "apps/v1":
            return ""
        if self.owner.kind != "ReplicaSet":
            return f"{self.owner.kind.lower()}/{self.space}/{self.owner.name}"
        if _HASH not in self.labels:
            return ""
        return f"deployment/{self.space}/{self.owner.name.removesuffix(f'-{self.revision}')}"

    def is_owned_by(self, workload: Row) -> bool:
        """Tell whether that workload is the controller of this object."""
        return self.owner is not None and (self.owner.kind, self.owner.name) == (workload.kind, workload.name)

    def is_made_from(self, revision: Row) -> bool:
        """Tell whether this pod has the template of that ReplicaSet or ControllerRevision."""
        if self.owner is not None and self.owner.kind == "ReplicaSet":
            return self.owner.name == revision.name
        return bool(self.revision) and revision.name.endswith(self.revision)


def named(kind: str, names: Collection[str] | None) -> list[str]:
    """Return the paths of tables with metadata that have the objects with these names, or all for None."""
    if names is None or len(names) > _SINGLY:
        return [_ALL[kind]]
    if kind == "Pod":
        return [_pods("", f"{_NOT_SUCCEEDED},metadata.name={name}") for name in sorted(names)]
    return [f"{_ALL[kind]}&fieldSelector=metadata.name%3D{quote(name, '')}" for name in sorted(names)]


def in_spaces(kind: str, spaces: Collection[str]) -> list[str]:
    """Return the paths of tables with metadata that have the built-in workloads of these namespaces."""
    if len(spaces) > _SINGLY:
        return [_ALL[kind]]
    return [f"/apis/apps/v1/namespaces/{space}/{kind.lower()}s?{CACHED}" for space in spaces]


def completed_in(space: str) -> str:
    """Return the path of a table with the tasks of this namespace that have succeeded."""
    return _pods("", "status.phase=Succeeded,spec.restartPolicy!=Always", f"namespaces/{space}/")


def revisions_of(workload: Row) -> str:
    """Return the path of a table that has the revisions of a workload's template, and perhaps others."""
    resource = "replicasets" if workload.kind == "Deployment" else "controllerrevisions"
    selector = "" if workload.selector in ("", _OF_A_SET) else f"&labelSelector={quote(workload.selector, '')}"
    return f"/apis/apps/v1/namespaces/{workload.space}/{resource}?{CACHED}{selector}"


def of_pod(name: str) -> str:
    """Return the path of a table that has the pod NAMESPACE/NAME, or no row."""
    space, __, own = name.partition("/")
    return f"/api/v1/namespaces/{space}/pods?{CACHED}&fieldSelector=metadata.name%3D{quote(own, '')}"


def on_nodes(nodes: Collection[str]) -> list[str]:
    """Return the paths of tables that have the pods of these nodes, and perhaps others."""
    every = f"/api/v1/pods?{CACHED}"
    return [every] if len(nodes) > _SINGLY else [f"{every}&fieldSelector=spec.nodeName%3D{n}" for n in sorted(nodes)]


def pods_of(workload: Row) -> str:
    """Return the path of a table that has the workload's pods, and perhaps others."""
    return f"/api/v1/namespaces/{workload.space}/pods?{CACHED}&labelSelector={quote(workload.selector, '')}"


def pods_of_job(space: str, name: str) -> str:
    """Return the path of a table that has the Job's pods that have not succeeded."""
    selectors = f"labelSelector={quote(f'job-name={name}', '')}&fieldSelector={quote(_NOT_SUCCEEDED, '')}"
    return f"/api/v1/namespaces/{space}/pods?{CACHED}&{selectors}"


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
