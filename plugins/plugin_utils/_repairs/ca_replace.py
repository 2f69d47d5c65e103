"""Repair ca_replace: always refused; the reason says what is needed."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.registry import (
    Case,
    Planned,
    Refuse,
    StepKind,
    Undoing,
    register,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.certificates import unusable_cas
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.pod_needs import missing_files
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node

__all__: list[str] = []


def _plan_replace(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    raise Refuse(
        "a CA is never replaced automatically, because all nodes and clients trust it: restore the certificate and key of "
        "the CA from a backup or another control plane node, then run again",
    )


def _ca_unusable(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Otherwise only the key is missing on this node, or the file, which the other control plane nodes have."""
    lost = {each.file.path for each in missing_files(node)}
    return any(each.path not in lost for each in unusable_cas(node))


register(
    StepKind(
        "ca_replace",
        "pki",
        90,
        _plan_replace,
        answers=("pki.ca_expired", Case("pki.ca_missing", when=_ca_unusable)),
        undo=Undoing("needless"),
    )
)
