"""The requests that stand for what the components of a cluster have to write. Pure."""

from __future__ import annotations

import re

from ..._inspect.experiments.experiments import Split

__all__ = ["creation", "lease_update", "patience_of", "resource_of", "status_update", "title_of"]

_PATH = re.compile(r"/(?:api|apis/[^/]+)/[^/]+/(?:namespaces/([^/]+)/)?([^/]+)(?:/([^/]+))?(/[^/]+)?")
_LEADERS = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/"


def lease_update(namespace: str, name: str) -> Split:
    """Return the experiment that renews a lease through each API server."""
    return Split("servers", f"/apis/coordination.k8s.io/v1/namespaces/{namespace}/leases/{name}", verb="update")


def status_update(node: str) -> Split:
    """Return the experiment that reports the status of a Node object."""
    return Split("servers", f"/api/v1/nodes/{node}/status", verb="update")


def creation(resource: str, namespace: str = "kube-system") -> Split:
    """Return the experiment that creates an object, by default where the canaries are."""
    return Split("servers", f"/api/v1/namespaces/{namespace}/{resource}", verb="create")


def resource_of(path: str) -> str:
    """Return the resource of a path as the rules of admission name it: pods, or nodes/status."""
    __, resource, __, subresource = _parts(path)
    return resource + subresource


def patience_of(split: Split) -> int:
    """Return the seconds for which the real client of a request waits: a leader, a kubelet, or a canary."""
    if split.subject.startswith(_LEADERS):
        return 5
    return {"update": 10, "create": 15 if resource_of(split.subject) == "pods" else 8}.get(split.verb, 8)


def title_of(split: Split) -> str:
    """Name the request for a sentence, as in "a dry run to update leases kube-system/kube-scheduler"."""
    namespace, resource, name, subresource = _parts(split.subject)
    place = "/".join(filter(None, (namespace, name))) if name else f"in {namespace}"
    return f"{'a request' if split.verb == 'get' else 'a dry run'} to {split.verb} {resource}{subresource} {place}"


def _parts(path: str) -> tuple[str, ...]:
    if (found := _PATH.fullmatch(path)) is None:
        raise ValueError(f"{path} is no path of the API")
    return found.groups("")
