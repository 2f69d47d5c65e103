"""The workloads and URLs that the operator says must work, and the names of workloads as people type them. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ..._inspect.applications.applications import Workload

__all__ = ["URLS", "WORKLOADS", "is_named", "required_urls", "required_workloads", "workload_name"]

WORKLOADS = "kuberevive_required_workloads"
URLS = "kuberevive_required_urls"
_KINDS = {
    spelling: kind
    for kind, short in (("deployment", "deploy"), ("statefulset", "sts"), ("daemonset", "ds"), ("pod", "po"))
    for spelling in (kind, f"{kind}s", short, f"{kind}.apps", f"{kind}s.apps")
}
_OTHER_KIND = "for another kind, write NAMESPACE/NAME"
_LABEL = r"[a-z0-9](?:[-a-z0-9]*[a-z0-9])?"
_NAME = re.compile(rf"{_LABEL}/{_LABEL}(?:\.{_LABEL})*")


def workload_name(text: str) -> str:
    """Return kind/NAMESPACE/NAME or NAMESPACE/NAME in its usual spelling. Raise ValueError with what is wrong."""
    parts = text.strip().strip("/").lower().split("/")
    if len(parts) == 3 and parts[0] not in _KINDS and parts[1] in _KINDS:  # as in kubectl -n shop get deploy/web
        parts[:2] = parts[1], parts[0]
    if len(parts) == 1 or (len(parts) == 2 and parts[0] in _KINDS):
        raise ValueError(f"{text} has no namespace")
    if len(parts) == 3 and parts[0] not in _KINDS:
        raise ValueError(f"{parts[0]} in {text} is none of deployment, statefulset, daemonset and pod; {_OTHER_KIND}")
    if len(parts) > 3 or not _NAME.fullmatch("/".join(parts[-2:])):
        raise ValueError(f"{text} is not a name that Kubernetes allows")
    return "/".join((*(_KINDS[kind] for kind in parts[:-2]), *parts[-2:]))


def is_named(workload: Workload, name: str) -> bool:
    """Tell whether a result of workload_name stands for this workload."""
    return name in (workload.object, workload.name)


def required_workloads(settings: Mapping[str, Any]) -> list[str]:
    """Return the names of the workloads that must run."""
    return _listed(settings.get(WORKLOADS))


def required_urls(settings: Mapping[str, Any]) -> list[str]:
    """Return the URLs that must answer."""
    return _listed(settings.get(URLS))


def _listed(value: object) -> list[str]:
    return list(dict.fromkeys(map(str, value))) if isinstance(value, list | tuple) else []
