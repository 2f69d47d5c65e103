"""Whether the static pod of etcd keeps its data on the node. Pure."""

from __future__ import annotations

import posixpath
from dataclasses import dataclass

from ..._inspect.text.manifests import component_of, pod_of
from ..._inspect.text.paths import is_inside
from ...model import Node

__all__ = ["Unmounted", "unmounted"]


@dataclass(frozen=True)
class Unmounted:
    """A --data-dir that is in none of the pod's volumes."""

    directory: str
    manifest: str
    # of the flag
    line: int
    # the pod's hostPaths that it can write to, as "NODE at CONTAINER"
    volumes: tuple[str, ...]
    # the same as pairs, without that of its certificates
    places: tuple[tuple[str, str], ...] = ()


def unmounted(node: Node) -> Unmounted | None:
    """Return the details of a --data-dir outside the pod's volumes, or None.

    Only a member that answers counts: then its data is certainly where the flag says.
    """
    facts = node.etcd
    if facts is None or facts.status is None or facts.manifest is None or not facts.data_unmounted:
        return None
    pod = pod_of(facts.manifest.content)
    paths = {v.get("name"): v["hostPath"].get("path") for v in pod["spec"].get("volumes") or () if v.get("hostPath")}
    mounts = (m for m in component_of(pod, "etcd")["volumeMounts"] if m.get("name") in paths and not m.get("readOnly"))
    line = next((n for n, text in enumerate(facts.manifest.content.splitlines(), 1) if "--data-dir" in text), 0)
    pairs = [(str(paths[m["name"]]), str(m.get("mountPath"))) for m in mounts]
    places = tuple(each for each in pairs if not is_inside(facts.cert_file, each[0]))
    return Unmounted(
        posixpath.normpath(facts.data_flag), facts.manifest.path, line, tuple(map(" at ".join, pairs)), places
    )
