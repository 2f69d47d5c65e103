"""The files in the manifests directory, as the kubelet reads them: part of the facts of layer kubelet."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass, field, replace

from ..excerpt import excerpt
from ..records import FileFact, Section
from ..text.manifests import CONTROL_PLANE, ManifestUnreadable, first_document, image_of, incomplete
from ..text.mounts import mounts_of, paths_of

__all__ = ["StaticPod", "static_pods"]


@dataclass(frozen=True)
class StaticPod:
    """A file in the manifests directory as kubelet would read it."""

    path: str
    # Why the file is no valid Pod, such as "empty" or "nul"; "" if it is one.
    problem: str = ""
    # namespace/name
    pod: str = ""
    # Files and directories of the node that it mounts.
    mounts: tuple[str, ...] = ()
    # Files of the node that its commands name.
    paths: tuple[str, ...] = ()
    # The image of the container that the pod is named after, or else of the first container.
    image: str = ""
    # A hash of the content that the probe sent, which is less for pods outside the control plane.
    digest: str = field(default="", compare=False)
    # When the pod's oldest process began, in epoch seconds; 0 if not reported, as for the control plane.
    began: int = 0
    # The text without secrets; only kept for the control plane.
    content: str = field(default="", compare=False, repr=False)
    # The UID of the running pod; reported together with `began`.
    uid: str = ""


def static_pods(section: Section) -> tuple[StaticPod, ...]:
    """Parse the files of the manifests directory, in the order of their names."""
    files = map(section.file, section.all("static_pod"))
    pods = [replace(_static_pod(file), content=_own_content(file)) for file in files]
    return tuple(_begun(pod, pods, section) for pod in pods)


def _own_content(file: FileFact) -> str:
    """Return the file's content if it is named after a control plane component, else ""."""
    return file.content if file.path.rpartition("/")[2].startswith(CONTROL_PLANE) else ""


def _static_pod(fact: FileFact) -> StaticPod:
    if not fact.usable:
        return StaticPod(fact.path, fact.state)
    try:
        data = first_document(fact.content)
    except ManifestUnreadable as error:
        return StaticPod(fact.path, excerpt(f"is not YAML: {error}", 132))
    if not isinstance(data, dict) or data.get("kind") != "Pod":
        return StaticPod(fact.path, "is not of kind Pod")
    metadata, spec = data.get("metadata") or {}, data.get("spec")
    if not (isinstance(metadata, dict) and metadata.get("name") and isinstance(spec, dict) and spec.get("containers")):
        return StaticPod(fact.path, "is a Pod without name or containers")
    if problem := incomplete(data):
        return StaticPod(fact.path, f"is incomplete: {problem}")
    name = f"{metadata.get('namespace') or 'default'}/{metadata['name']}"
    digest = hashlib.sha256(repr(data).encode()).hexdigest()
    return StaticPod(fact.path, "", name, mounts_of(data), paths_of(data), image_of(data, metadata["name"]), digest)


def _begun(pod: StaticPod, pods: list[StaticPod], section: Section) -> StaticPod:
    """Add the UID and the start of the pod's processes, from the records <namespace>_<name>-<node>_<uid>|<second>."""
    start = _prefix(pod)
    longer = tuple(each for each in map(_prefix, pods) if len(each) > len(start))  # such as vip-exporter beside vip
    own = (row for row in section.all("pod_began") if pod.pod and row.startswith(start) and not row.startswith(longer))
    rows = (row.rpartition("_")[2].partition("|") for row in own)
    began, uid = max(((int(second), uid) for uid, __, second in rows if second.isdigit()), default=(0, ""))
    return replace(pod, began=began, uid=uid)


def _prefix(pod: StaticPod) -> str:
    return pod.pod.replace("/", "_") + "-"
