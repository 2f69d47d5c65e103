"""The workloads and URLs that the operator says must work, and the names of workloads as people type them. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from ..._inspect.applications.applications import Job, Workload
from ..._inspect.applications.lookup import is_object
from ..._typed.values import nearest
from ...model import Cluster

__all__ = [
    "URLS",
    "WORKLOADS",
    "is_named",
    "required_jobs",
    "required_urls",
    "required_workloads",
    "stands_for",
    "workload_name",
]

WORKLOADS = "kuberevive_required_workloads"
URLS = "kuberevive_required_urls"
# The kinds that are not taken for a namespace, wherever they stand.
_KINDS = {
    spelling: kind
    for kind, short in (("deployment", "deploy"), ("statefulset", "sts"), ("daemonset", "ds"), ("pod", "po"))
    for spelling in (kind, f"{kind}s", short, f"{kind}.apps", f"{kind}s.apps")
}
_OTHER_KINDS = {"cj": "cronjob", "cronjobs": "cronjob", "jobs": "job", "rs": "replicaset", "replicasets": "replicaset"}
_BUILT_IN = ("deployment", "statefulset", "daemonset", "replicaset", "cronjob", "job", "pod")
_ALIKE = 0.85  # as much as deamonset and daemonset, and more than deploymentconfig and deployment
_NO_WORKLOAD = re.compile(r"svc|ing|pvc|cm|ns|(service|ingress|persistentvolumeclaim|configmap|secret|namespace)(e?s)?")
_LABEL = r"[a-z0-9](?:[-a-z0-9]*[a-z0-9])?"
_NAME = re.compile(rf"{_LABEL}/{_LABEL}(?:\.{_LABEL})*")
_KIND = re.compile(rf"([a-z][a-z0-9]*)(?:\.{_LABEL})*")  # perhaps with its API group


def workload_name(text: str) -> str:
    """Return kind/NAMESPACE/NAME or NAMESPACE/NAME in its usual spelling. Raise ValueError with what is wrong."""
    parts = text.strip().strip("/").lower().split("/")
    if len(parts) == 3 and parts[0] not in _KINDS and parts[1] in _KINDS:  # as in kubectl -n shop get deploy/web
        parts[:2] = parts[1], parts[0]
    if len(parts) == 1 or (len(parts) == 2 and parts[0] in _KINDS):
        raise ValueError(f"{text} has no namespace")
    if len(parts) > 3 or not _NAME.fullmatch("/".join(parts[-2:])):
        raise ValueError(f"{text} is not a name that Kubernetes allows")
    if len(parts) == 3:
        kind = _KIND.fullmatch(parts[0])
        if kind is None or _NO_WORKLOAD.fullmatch(parts[0]):
            raise ValueError(f"{parts[0]} in {text} is no kind of workload, such as deployment, cronjob or cluster")
        parts[0] = _KINDS.get(kind[1]) or _OTHER_KINDS.get(kind[1], kind[1])
        if meant := _misspelt(parts[0]):
            raise ValueError(f"{kind[1]} in {text} is no kind of workload; did you mean {meant}?")
    return "/".join(parts)


def _misspelt(word: str) -> str:
    """Return the built-in kind that the word misspells, or "". A custom kind may end with one, as TFJob does."""
    singular = word.removesuffix("s")
    if singular.endswith(_BUILT_IN):
        return ""
    shuffled = (kind for kind in _BUILT_IN if sorted(kind) == sorted(singular))
    return nearest(singular, _BUILT_IN, _ALIKE) or next(shuffled, "")


def stands_for(name: str, actual: str) -> bool:
    """Tell whether a result of workload_name stands for the object kind/NAMESPACE/NAME."""
    return name == actual.partition("/")[2] or is_object(name, actual)


def is_named(workload: Workload, name: str) -> bool:
    """Tell whether a result of workload_name stands for this workload, or for a controller above it."""
    return stands_for(name, workload.object) or any(is_object(name, above) for above in workload.controllers)


def required_jobs(cluster: Cluster) -> dict[str, list[Job]]:
    """Map each required name that stands for no workload to the Jobs and CronJobs with that name."""
    facts = cluster.applications
    if facts is None:
        return {}
    return {
        name: [job for job in facts.jobs if stands_for(name, job.object)]
        for name in required_workloads(cluster.settings)
        if not any(is_named(workload, name) for workload in facts.workloads)
    }


def required_workloads(settings: Mapping[str, Any]) -> list[str]:
    """Return the names of the workloads that must run."""
    return _listed(settings.get(WORKLOADS))


def required_urls(settings: Mapping[str, Any]) -> list[str]:
    """Return the URLs that must answer."""
    return _listed(settings.get(URLS))


def _listed(value: object) -> list[str]:
    return list(dict.fromkeys(map(str, value))) if isinstance(value, list | tuple) else []
