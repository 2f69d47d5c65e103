"""Read the Services beside the workloads that do not run, and tell which of these workloads is meant to serve each."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..lists import why_unread
from .applications import Service, Workload
from .asking import Api, Query
from .examining import is_ready
from .tables import Row

__all__ = ["services_beside"]

_SPACES = 40  # namespaces whose Services are read
# The values of a label with which an operator marks one of its pods as fit for a role. While none is, no pod has it.
_ROLES = ("primary", "master", "leader", "active", "replica", "standby", "secondary", "slave", "true")
_NODE_PORT = re.compile(r":(\d+)/")


def services_beside(api: Api, workloads: Sequence[Workload], query: Query) -> tuple[Service, ...]:
    """Return the Services in the namespaces of the workloads that do not run. An unread namespace has none."""
    down: dict[str, list[Workload]] = {}
    for workload in workloads:
        if workload.is_examined and not workload.runs:
            down.setdefault(workload.name.partition("/")[0], []).append(workload)
    spaces = list(down)[:_SPACES]
    if not spaces:
        return ()
    lists = api.tables([_path(space, "services") for space in spaces])
    tables = {
        space: [json.loads(line) for line in listed.lines if line.startswith("{")]
        for space, listed in zip(spaces, lists, strict=True)
        if not why_unread([listed])
    }
    paths = {space: _path(space, "pods") for space, rows in tables.items() if rows}
    pods = api.readable_rows([("Pod", path) for path in paths.values()])
    return tuple(
        _service(space, row, pods[path], down[space], query)
        for space, path in paths.items()
        if path in pods
        for row in tables[space]
    )


def _path(space: str, resource: str) -> str:
    return f"/api/v1/namespaces/{space}/{resource}?resourceVersion=0"


def _service(
    space: str, row: Mapping[str, Any], pods: Sequence[Row], down: Sequence[Workload], query: Query
) -> Service:
    """Return the facts of a row with the cells name, type, cluster IP, external IPs, ports, age and selector."""
    name, __, cluster_ip, external, ports, __, selected = row["cells"][:7]
    selector = dict(term.split("=", 1) for term in selected.split(",") if "=" in term)
    matching = [pod for pod in pods if selector and selector.items() <= pod.labels.items()]
    owner = row.get("controller")
    controller = f"{owner['kind']}/{owner['name']}" if owner else ""
    serving = _selected(selector, pods, down) if matching else _meant(name, selector, controller, pods, down)
    addresses = (cluster_ip, *external.split(","))
    return Service(
        name=f"{space}/{name}",
        addresses=tuple(address for address in addresses if re.fullmatch(r"[0-9a-f]*[.:][0-9a-f.:]+", address)),
        node_ports=tuple(map(int, _NODE_PORT.findall(ports))),
        is_headless=cluster_ip == "None",
        has_ready_pod=any(is_ready(pod, query) for pod in matching) if selector else None,
        workloads=tuple(workload.object for workload in serving),
    )


def _selected(selector: Mapping[str, str], pods: Sequence[Row], down: Sequence[Workload]) -> list[Workload]:
    """Return the workloads that have an unready pod with these labels."""
    names = {pod.full_name for pod in pods if selector and selector.items() <= pod.labels.items()}
    return [workload for workload in down if any(pod.name in names for pod in workload.pods)]


def _meant(
    name: str, selector: Mapping[str, str], controller: str, pods: Sequence[Row], down: Sequence[Workload]
) -> list[Workload]:
    """Return the workloads behind a Service that selects no pod: by its owner, its other labels, or its name."""
    owned = [workload for workload in down if controller in _controllers(workload)]
    without_roles = {label: value for label, value in selector.items() if value not in _ROLES}
    named = [workload for workload in down if workload.name.partition("/")[2] == name and not workload.ready]
    return owned or _selected(without_roles, pods, down) or named


def _controllers(workload: Workload) -> set[str]:
    """Return KIND/NAME of the workload and of the controllers of its pods."""
    own = f"{workload.kind}/{workload.name.partition('/')[2]}"
    return {own, *(pod.owner for pod in workload.pods if pod.owner)}
