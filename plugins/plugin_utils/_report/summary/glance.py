"""The cluster at a glance: what an operator wants to know of it even if nothing is wrong. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..._diagnose.common.grouping import grouped
from ..._diagnose.common.sizes import age, human
from ..._diagnose.views.leases import kubelet_version
from ...model import Cluster, Diagnosis
from ..backups_text import last_line
from ..calendar.calendar import Row, calendar
from ..node_ranges import NodeNames

__all__ = ["certificates", "glance", "own_checks"]


def glance(diagnosis: Diagnosis, cluster: Cluster, names: NodeNames) -> list[str]:
    """Return a line for each fact. In a broken cluster, the findings say what matters about certificates and disks."""
    margins = () if diagnosis.critical else (_first_expiry(cluster, names), _fullest_disk(cluster))
    return [_version(cluster, names), *margins, last_line(cluster), *own_checks(diagnosis, cluster, names)]


def own_checks(diagnosis: Diagnosis, cluster: Cluster, names: NodeNames) -> Iterator[str]:
    """Yield a line with the site's checks that have passed, so that none of them is taken for not loaded."""
    own = {result.check.code for results in cluster.site_results.values() for result in results}
    passed = grouped((each.code, each.host) for each in diagnosis.outcomes if each.code in own and each.state == "ok")
    alike = grouped((names.short(hosts), code) for code, hosts in passed.items())
    if alike:
        yield "Your own checks that passed: " + "; ".join(f"{', '.join(codes)} on {on}" for on, codes in alike.items())


def certificates(cluster: Cluster) -> Sequence[Row]:
    """Return the cluster's certificates, the next expiry first."""
    try:
        return calendar(cluster, ()).rows
    except (TypeError, ValueError, OverflowError):  # kuberevive_renew_within is no number: a warning of its own says so
        return ()


def _version(cluster: Cluster, names: NodeNames) -> str:
    """Name the versions of the kubelets, and that of the API servers if it is another."""
    hosts = grouped((kubelet_version(node, cluster).removeprefix("v"), node.name) for node in cluster.nodes)
    hosts.pop("", None)
    servers = sorted({node.rbac.version for node in cluster.masters if node.rbac and node.rbac.version})
    if len({*hosts, *servers}) <= 1:
        return f"Kubernetes version: {next(iter((*hosts, *servers)), 'unknown')}"
    parts = [f"API server {', '.join(servers)}"] if servers else []
    parts += [f"kubelet {version} on {names.short(on)}" for version, on in hosts.items()]
    return f"Kubernetes versions: {'; '.join(parts)}"


def _first_expiry(cluster: Cluster, names: NodeNames) -> str:
    rows = [row for row in certificates(cluster) if row.relied_on and row.not_after]
    if not rows:
        return "First expiry of a certificate: unknown"
    hosts = [row.node for row in rows if (row.name, row.days_left) == (rows[0].name, rows[0].days_left)]
    where = names.short(list(dict.fromkeys(hosts)))
    return f"First expiry of a certificate: {age(rows[0].not_after, cluster.now)}, {rows[0].name} on {where}"


def _fullest_disk(cluster: Cluster) -> str:
    disks = [
        (node.name, d) for node in cluster.hosts if node.host for d in node.host.disks if d.size and not d.read_only
    ]
    if not disks:
        return "Fullest disk: unknown"
    host, disk = min(disks, key=lambda each: each[1].free / each[1].size)
    used = 100 - disk.free * 100 / disk.size
    return f"Fullest disk: {disk.mount} on {host}, {used:.0f} % used, {human(disk.free)} free"
