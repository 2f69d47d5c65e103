"""Facts of section stored: the mirror pods of one node that were ready, and the kubelet's ConfigMap."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

import yaml

from ...codec import OPTIONAL
from ..records import Section
from ..text.manifests import CONTROL_PLANE
from ..text.yaml_text import load_yaml

__all__ = ["MirrorPod", "Stored", "parse"]

_HASH = "kubernetes.io/config.hash"


@dataclass(frozen=True)
class MirrorPod:
    """One version of a static pod, as the API server has stored it."""

    name: str
    # epoch seconds
    created: int
    # when the pod last became ready
    ready: int
    # YAML, as stored.sh prints it
    text: str = field(repr=False)


@dataclass(frozen=True)
class Stored:
    """The mirror pods and the kubelet's configuration that the cluster has stored."""

    # by component, the newest first
    pods: dict[str, tuple[MirrorPod, ...]] = field(default_factory=dict)
    kubelet_config: str = field(default="", repr=False)
    # an API server has given kubelet_config; otherwise it was found in the files of etcd
    is_from_api: bool = field(default=False, metadata=OPTIONAL)
    # why the node could not be searched
    unread: str = field(default="", metadata=OPTIONAL)


def parse(section: Section, node_name: str) -> Stored:
    """Parse section stored, preferring the API server's answers to what is found in the files of etcd."""
    texts = sorted(section.bodies.items(), key=lambda item: " api " not in item[0])
    versions: dict[str, MirrorPod] = {}
    for name, (text, __) in texts:
        if name.startswith("Pod ") and (found := _ready_pod(text)):
            versions.setdefault(*found)
    newest = sorted(versions.values(), key=lambda pod: (-pod.created, -pod.ready))
    pods = {name: tuple(pod for pod in newest if pod.name == f"{name}-{node_name}") for name in CONTROL_PLANE}
    maps = (
        (name, text) for name, (text, __) in texts if name.startswith("ConfigMap ") and "KubeletConfiguration" in text
    )
    source, config = next(maps, ("", ""))
    return Stored({name: each for name, each in pods.items() if each}, config, source.startswith("ConfigMap api "))


def _ready_pod(text: str) -> tuple[str, MirrorPod] | None:
    """Return the manifest's hash and the mirror pod, or None if the pod was not ready or does not parse."""
    try:
        pod: Any = load_yaml(text)
        meta = pod["metadata"]
        ready = next(c for c in pod["status"]["conditions"] if (c["type"], c["status"]) == ("ContainersReady", "True"))
        times = meta["creationTimestamp"]["seconds"], ready["lastTransitionTime"]["seconds"]
        return meta["annotations"][_HASH], MirrorPod(meta["name"], *times, text)
    except (yaml.YAMLError, ValueError, KeyError, TypeError, StopIteration):
        return None
