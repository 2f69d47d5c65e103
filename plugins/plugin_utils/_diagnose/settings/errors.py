"""Collect the errors of a node that may point at one of its settings. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ...model import Cluster, Node, once
from ..addons.faults import faults
from ..common.failure_rules import unescaped
from ..edits.failure import RUNTIME, failure_of
from ..views.leases import heartbeats
from ..workloads.pod_needs import pull_errors
from ..workloads.pods import faltering
from ..workloads.roles import workload_of

__all__ = ["Error", "errors_on"]

_OF_COMPONENT = {RUNTIME: ("runtime.down", "runtime.cri_not_loaded"), "kubelet": ("kubelet.down", "runtime.down")}
_OF_PODS = (
    *("kubelet.pods_stuck", "kubelet.network_plugin_missing", "kubelet.resolver_missing"),
    *("runtime.image_missing", "node.canary_failed"),
)


@dataclass(frozen=True)
class Error:
    """A message with which something fails now."""

    said: str
    # The codes of the findings that report this failure.
    symptoms: tuple[str, ...]
    # NAMESPACE/NAME of the add-on that exits with the message, and the host where it does, which may be another one.
    addon: str = ""
    addon_host: str = ""
    # NAMESPACE/NAME of that add-on's failing pods on this node.
    pods: tuple[str, ...] = ()
    # The health test that has failed on this node with the message, if any.
    health_test: str = ""


@once
def errors_on(cluster: Cluster, host: str) -> tuple[Error, ...]:
    """Return the errors of the node's runtime, kubelet and pods, and of add-ons whose objects are not at fault."""
    return tuple(dict.fromkeys(_errors(cluster, cluster.node(host))))


def _errors(cluster: Cluster, node: Node) -> Iterator[Error]:
    if node.kubelet is None:
        return
    # A healthy kubelet only fails to connect, and the hops of that connection have checks of their own.
    for component in (RUNTIME,) if node.kubelet.healthy else (RUNTIME, "kubelet"):
        failure = failure_of(cluster, node, component)
        if failure is not None and failure.cause:
            yield Error(unescaped(failure.message), _OF_COMPONENT[component])
    needs = node.kubelet.needs
    for said in (*needs.errors, *needs.stuck, *pull_errors(node, cluster)):
        yield Error(unescaped(said), _OF_PODS)
    beats = heartbeats(cluster)
    reported = beats.object(node) if beats is not None else None
    if reported is not None and reported.ready == "False":
        yield Error(reported.message, ("node.not_ready", *_OF_PODS))
    for fault in faults(cluster):
        if fault.crash is not None and fault.cause is None:
            pods = tuple(pod.name for pod in faltering(node) if workload_of(pod) == fault.workload)
            yield Error(fault.crash.said, (fault.role.code,), fault.workload, fault.crash.down.node.name, pods)
