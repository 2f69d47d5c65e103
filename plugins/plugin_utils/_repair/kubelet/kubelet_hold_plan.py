"""Plan of kubelet_hold, which keeps a worker's pods from starting without their data."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Finding, Node, facts_of
from ..registry import Planned, StepKind, Undoing

__all__: list[str] = []


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    return Planned("stop the kubelet, so that it starts no pod without its data")


def _effect(node: Node, args: Mapping[str, object]) -> Node:
    kubelet = replace(facts_of(node, KubeletFacts), running=False, healthz="", active="inactive", active_for=None)
    return replace(node, kubelet=kubelet)


StepKind(
    "kubelet_hold",
    "etcd_hold",
    20,
    _plan,
    _effect,
    answers=("kubelet.start_unsafe",),
    scripts="kubelet_stop.sh",
    holds=True,
    free="stops the kubelet of a worker that runs no pod yet",
    undo=Undoing("needless"),
    doc="""Stop a kubelet that would start a pod whose volume is not mounted.

Only on a worker that runs no pod yet, as after a boot without an API server. The rest of the cluster can then be
repaired. Once the file system is mounted, or an API server shows that the volume is on another one,
M(kuberevive.cluster.kubelet_start) starts the kubelet again; so does a reboot.
""",
).register()
