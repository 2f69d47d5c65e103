"""Names the cause of each finding, by what the checks declare, and puts root causes first.

A check declares its causes as "code" (on the same node), "code@any" (on any node), "code@master" (on any master), "code@mount" (on the
same node, if the missing file belongs on the unmounted disk) or "code@probes" (on any node, if the role that lets in the kubelet's
probes is missing). The first match wins, so the most direct cause comes first.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from dataclasses import replace

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.etcd_membership import places
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.rbac import forbids_probes
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster, Finding, Node

__all__ = ["NO_STATIC_PODS", "PLACES", "link", "without"]

PLACES = ("any", "master", "mount", "probes")
# What keeps the whole control plane of a node from starting.
NO_STATIC_PODS = (
    "kubelet.down",
    "kubelet.drop_in_missing",
    "runtime.down",
    "host.address_changed",
    "kubelet.cgroup_driver",
    "kubelet.resolver_missing",
)


def _kubelet_files(node: Node) -> tuple[str, ...]:
    kubelet = node.kubelet
    files = (kubelet.config, kubelet.flags_env, kubelet.kubeconfig, kubelet.client) if kubelet is not None else ()
    return tuple(each.path for each in files if each is not None)


def _etcd_places(node: Node) -> tuple[str, ...]:
    return places(node.etcd) if node.etcd is not None else ()


# Findings that an unmounted disk can explain, and the paths that they concern.
_BELOW_A_MOUNT: dict[str, Callable[[Node], tuple[str, ...]]] = {
    "kubelet.config_missing": _kubelet_files,
    "kubelet.kubeconfig_missing": _kubelet_files,
    "kubelet.client_cert_empty": _kubelet_files,
    "etcd.data_dir_empty": _etcd_places,
    "etcd.member_data_lost": _etcd_places,
}

_SEVERITY = {"critical": 0, "warning": 1, "info": 2}


def link(
    findings: tuple[Finding, ...], cluster: Cluster, explained_by: Mapping[str, tuple[str, ...]]
) -> tuple[Finding, ...]:
    """The same findings with their causes named, root causes first, then by layer, severity and host.

    explained_by: code of a finding -> what can be its cause.
    """
    first = _first(findings, cluster)
    linked = tuple(
        replace(f, cause="" if f.cause == f.id else f.cause or _cause(f, first, cluster, explained_by.get(f.code, ())))
        for f in findings
    )
    return tuple(sorted(linked, key=_order))


def without(
    gone: Collection[Finding],
    findings: tuple[Finding, ...],
    cluster: Cluster,
    explained_by: Mapping[str, tuple[str, ...]],
) -> tuple[Finding, ...]:
    """The other linked findings. Those that lose their cause get the next one, or become root causes."""
    left = [f for f in findings if f not in gone]
    lost = {f.id for f in gone} - {f.id for f in left}
    return link(
        tuple(replace(f, cause="" if f.cause in lost else f.cause or f.id) for f in left), cluster, explained_by
    )


def _first(findings: tuple[Finding, ...], cluster: Cluster) -> dict[tuple[str, str, str], str]:
    """The first finding of each code: on each node, on any, on any master."""
    masters = {node.name for node in cluster.masters}
    first: dict[tuple[str, str, str], str] = {}
    for each in findings:
        first.setdefault((each.code, "same", each.host), each.id)
        first.setdefault((each.code, "any", ""), each.id)
        if each.host in masters:
            first.setdefault((each.code, "master", ""), each.id)
    return first


def _cause(finding: Finding, first: dict[tuple[str, str, str], str], cluster: Cluster, causes: tuple[str, ...]) -> str:
    for each in causes:
        code, __, where = each.partition("@")
        if where == "probes":
            if not forbids_probes(cluster):
                continue
            where = "any"
        near = (where, "") if where in ("any", "master") else ("same", finding.host)
        cause = first.get((code, *near), "")
        if cause and (where != "mount" or _below_what_is_missing(finding, cluster)):
            return cause
    return ""


def _below_what_is_missing(finding: Finding, cluster: Cluster) -> bool:
    """Whether a file of the finding belongs on a file system that is not mounted on its node."""
    node = next((n for n in cluster.nodes if n.name == finding.host), None)
    if node is None or node.host is None:
        return False
    mounts = [m.mount.rstrip("/") + "/" for m in node.host.absent_mounts]
    return any(
        place and f"{place}/".startswith(mount) for mount in mounts for place in _BELOW_A_MOUNT[finding.code](node)
    )


def _order(finding: Finding) -> tuple[int, int, int, str, str]:
    layer = finding.code.partition(".")[0].replace("network", "host")
    return (
        1 if finding.cause else 0,
        _SEVERITY[finding.severity],
        LAYERS.index(layer) if layer in LAYERS else len(LAYERS),
        finding.code,
        finding.host,
    )
