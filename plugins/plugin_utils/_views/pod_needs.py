"""What a healthy kubelet lacks to start its pods. Pure."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.pod_needs import NamedFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.file_problems import FILE_PROBLEMS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node

__all__ = ["RESOLVER_UNIT", "kubelet_says", "missing_files", "resolver_stopped"]

RESOLVER_UNIT = "systemd-resolved"
_EMPTY = ("--token-auth-file", "--authorization-policy-file", "--cloud-config")  # may be so


def kubelet_says(node: Node, component: str) -> tuple[str, ...]:
    """As evidence: the kubelet's last line about the static pod of that component, if it does not run."""
    said = node.kubelet.needs.error_of(component) if node.kubelet is not None else ""
    return (f"the kubelet: {said[:400]}",) if said else ()


def resolver_stopped(node: Node) -> bool:
    """Whether the missing file is one that systemd-resolved makes, which is installed and does not run.

    Whoever disabled it and wrote name servers into /etc/resolv.conf wants it to stay off.
    """
    needs = node.kubelet.needs if node.kubelet is not None else None
    unit = node.host.unit(RESOLVER_UNIT) if node.host is not None else None
    if needs is None or unit is None or unit.load != "loaded" or unit.active not in ("inactive", "failed"):
        return False
    if unit.enabled == "disabled" and needs.resolver_instead:
        return False
    return needs.resolver_state in ("missing", "dangling") and any(
        "/run/systemd/resolve/" in path for path in (needs.resolver, needs.resolver_link)
    )


def missing_files(node: Node) -> tuple[NamedFile, ...]:
    """Files that the control plane of this node is configured to read, and cannot."""
    files = node.kubelet.needs.files if node.kubelet is not None else ()
    return tuple(
        each
        for each in files
        if each.file.state in FILE_PROBLEMS and (each.file.state != "empty" or each.flag not in _EMPTY)
    )
