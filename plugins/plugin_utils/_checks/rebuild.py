"""Checks of machines that need all files of a node again. kubelet.node_reset is among the checks of the kubelet."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._checks.engine import (
    CouldNotTell,
    Found,
    NotApplicable,
    Ok,
    Verdict,
    check,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.node_gates import (
    is_half_rebuilt,
    lost_etcd_setup,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, facts_of

__all__: list[str] = []


@check("host.rebuild_unfinished", on="hosts", needs=("host",))
def _rebuild_unfinished(node: Node, cluster: Cluster) -> Verdict:
    """A run has begun to give this machine the files of a node, and was interrupted.

    Repair: `node_rebuild`, with the same consent.
    """
    if not is_half_rebuilt(node):
        return Ok()
    return Found("critical", f"the rebuild of {node.name} was interrupted", ("some of its files may be missing",))


@check("etcd.host_reset", on="control_plane", needs=("etcd",))
def _host_reset(node: Node, cluster: Cluster) -> Verdict:
    """A machine that only runs etcd has lost its settings, its certificates and its data.

    Repair: `node_rebuild`, with consent that names the host.
    """
    if not node.is_etcd_only:
        return NotApplicable("it is a node of Kubernetes")
    if node.pki is None and not facts_of(node, EtcdFacts).parses:
        return CouldNotTell("its certificates could not be inspected")
    if not lost_etcd_setup(node):
        return Ok()
    return Found(
        "critical", f"{node.name} was reset or installed again", ("it has no settings, certificate or data of etcd",)
    )
