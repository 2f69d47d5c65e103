"""Read the Services of the type LoadBalancer, and the nodes of their ready pods."""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import replace
from typing import Any
from urllib.parse import quote

from ..lists import Listed, why_unread
from .applications import Applications, LoadBalancer
from .asking import Api, Query
from .examining import is_ready
from .tables import CACHED, epoch

__all__ = ["EXCLUDED", "SERVICE_TABLE", "with_load_balancers"]

EXCLUDED = "node.kubernetes.io/exclude-from-external-load-balancers"  # a label of nodes
_SERVICES = f"/api/v1/services?{CACHED}"
SERVICE_TABLE = f"{_SERVICES}&includeObject=None"
_EXCLUDED_NODES = f"/api/v1/nodes?{CACHED}&includeObject=None&labelSelector={quote(EXCLUDED, '')}"
_SINGLY = 40  # Services that are asked for one by one, and whose pods are read


def with_load_balancers(api: Api, found: Applications, table: Listed, query: Query) -> Applications:
    """Add these Services to the facts. `table` is the answer to SERVICE_TABLE, whose rows have no namespace."""
    names = sorted({row["cells"][0] for row in _of_type(table)})
    if not names:
        return replace(found, load_balancers_unread=table.why)
    selectors = [f"&fieldSelector=metadata.name%3D{quote(name, '')}" for name in names]
    paths = [f"{_SERVICES}&includeObject=Object{one}" for one in (selectors if len(names) <= _SINGLY else [""])]
    nodes, *lists = api.tables([_EXCLUDED_NODES, *paths])[: len(paths) + 1]
    if why := why_unread(lists):
        return replace(found, load_balancers_unread=why)
    rows = [row for listed in lists for row in _of_type(listed)]
    pods = api.readable_rows([("Pod", path) for path in map(_pods_path, rows[:_SINGLY]) if path])
    balancers = []
    for row in rows:
        selected = pods.get(_pods_path(row))
        ready_on = None if selected is None else tuple(sorted({pod.node for pod in selected if is_ready(pod, query)}))
        balancers.append(replace(_load_balancer(row), ready_on=ready_on))
    excluded = tuple(row["cells"][0] for row in _rows(nodes))
    return replace(found, load_balancers=tuple(balancers), excluded_nodes=excluded)


def _rows(table: Listed) -> Iterator[dict[str, Any]]:
    return (json.loads(line) for line in table.lines if line.startswith("{"))


def _of_type(table: Listed) -> Iterator[dict[str, Any]]:
    """Yield the rows of load balancers. The cells are name, type, cluster IP, external IPs, ports, age and selector."""
    return (row for row in _rows(table) if row["cells"][1:2] == ["LoadBalancer"])


def _pods_path(row: dict[str, Any]) -> str:
    """Return the path of the Service's pods, or "" if it has no selector."""
    selector = row["cells"][6]
    if "=" not in selector:
        return ""
    return f"/api/v1/namespaces/{row['namespace']}/pods?{CACHED}&labelSelector={quote(selector, '')}"


def _load_balancer(row: dict[str, Any]) -> LoadBalancer:
    external = row["cells"][3].split(",")
    return LoadBalancer(
        name=f"{row['namespace']}/{row['cells'][0]}",
        uid=row.get("uid", ""),
        created=epoch(row.get("creationTimestamp")),
        addresses=tuple(address for address in external if address and not address.startswith("<")),
        policy=row.get("externalTrafficPolicy", ""),
    )
