"""Find the files of the node that a pod's manifest names, in its mounts and in its commands."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

__all__ = ["mount_points", "mounts_of", "path_on_node", "paths_of"]

_PATH = re.compile(r"(?:^|[=,:])(/[^=,:\s]+)")


def mounts_of(pod: dict[str, Any]) -> tuple[str, ...]:
    """Return the host paths that the pod's containers mount."""
    return tuple(dict.fromkeys(host for __, host in mount_points(pod)))


def paths_of(pod: dict[str, Any]) -> tuple[str, ...]:
    """Return the host path of each mounted path that the containers' commands, arguments or variables name."""
    found: dict[str, None] = {}
    for container in _containers(pod):
        variables = [str(e.get("value") or "") for e in _dicts(container.get("env"))]
        arguments = [str(w) for key in ("command", "args") for w in (container.get(key) or [])]
        for path in (p for argument in (*arguments, *variables) for p in _PATH.findall(argument)):
            if outer := path_on_node(pod, path):
                found[outer] = None
    return tuple(found)


def path_on_node(pod: dict[str, Any], path: str) -> str:
    """Return where that path of a container is on the node, or "" if it is in no mount."""
    mounts = sorted(mount_points(pod), key=lambda pair: -len(pair[0]))
    inner, host = next(((i, h) for i, h in mounts if path == i or path.startswith(i + "/")), ("", ""))
    return host + path[len(inner) :] if host else ""


def mount_points(pod: dict[str, Any]) -> Iterator[tuple[str, str]]:
    """Yield (path in the container, path on the node) for each hostPath mount."""
    spec = pod.get("spec") or {}
    hosts = {
        volume.get("name"): str(source.get("path") or "")
        for volume in _dicts(spec.get("volumes"))
        for source in _dicts([volume.get("hostPath")])
    }
    for container in _containers(pod):
        for mount in _dicts(container.get("volumeMounts")):
            host, inner = hosts.get(mount.get("name"), ""), str(mount.get("mountPath") or "")
            if host and inner:
                below = str(mount.get("subPath") or "")
                yield inner.rstrip("/"), host.rstrip("/") + (f"/{below}" if below else "")


def _containers(pod: dict[str, Any]) -> list[dict[str, Any]]:
    spec = pod.get("spec") or {}
    return [*_dicts(spec.get("initContainers")), *_dicts(spec.get("containers"))]


def _dicts(value: Any) -> list[dict[str, Any]]:
    return [each for each in value if isinstance(each, dict)] if isinstance(value, list) else []
