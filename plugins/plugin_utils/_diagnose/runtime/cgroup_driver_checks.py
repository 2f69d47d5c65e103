"""Checks of whether the kubelet and the container runtime use the same cgroup driver.

Judged by their logs and behaviour, not by their settings: since 1.31, a kubelet asks the runtime (containerd 2, CRI-O)
and ignores its own.
"""

from __future__ import annotations

from ..._inspect.excerpt import excerpt
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.runtime.runtime import RuntimeFacts
from ..._inspect.text.scalars import integer
from ...model import Cluster, Node, facts_of
from ..edits.failure_rules import matching
from ..edits.named import values_of
from ..engine import Found, NotApplicable, Ok, Verdict, check
from ..kubelet.kubelet_exit import rejected_driver
from ..kubelet.kubelet_flags_file import has_damaged_flags

__all__: list[str] = []


@check("kubelet.cgroup_driver", needs=("kubelet",), explained_by=("kubelet.node_reset", "runtime.config_empty"))
def _kubelet(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet's cgroup driver differs from the container runtime's: with Docker, it exits immediately; otherwise,
    it is healthy, but no container starts.

    Repair: `kubelet_cgroup`: lets a kubelet that exits use the driver of Docker. A healthy one is reported only, with
    the setting, because it would start all pods of the node again.
    """
    kubelet = facts_of(node, KubeletFacts)
    own, other = rejected_driver(kubelet)
    if own and has_damaged_flags(node, cluster):
        return NotApplicable("the damaged kubeadm-flags.env may have named the driver")
    if own:
        summary = f"the kubelet exits immediately, because its cgroup driver is {own}, and that of Docker {other}"
        return Found("critical", summary, (kubelet.log_tail[-1],))
    said = matching((*kubelet.needs.errors, *kubelet.needs.stuck), "cgroup_is_no_slice")
    if not said:
        return Ok()
    path = kubelet.config.path if kubelet.config is not None else "its configuration"
    return Found(
        "critical",
        f"no container starts on {node.name}: the container runtime uses the cgroup driver systemd, "
        "and the kubelet cgroupfs",
        (
            excerpt(said[-1]),
            f"set cgroupDriver: systemd in {path} (and no --cgroup-driver), and restart the kubelet",
            "this starts all pods of the node again: one node at a time",
        ),
    )


@check("runtime.cgroup_driver", needs=("kubelet", "runtime"))
def _runtime(node: Node, cluster: Cluster) -> Verdict:
    """containerd uses the cgroup driver cgroupfs, and the kubelet systemd, on a machine with cgroup v2: pods are killed
    and recreated repeatedly.

    Repair: reported only, with the line for containerd's configuration.
    """
    stray, config = facts_of(node, KubeletFacts).stray_container, facts_of(node, RuntimeFacts).config
    if not stray:
        return Ok()
    is_new = config is not None and any((integer(x) or 0) >= 3 for x in values_of(config.content, "version")[:1])
    plugin = "'io.containerd.cri.v1.runtime'" if is_new else '"io.containerd.grpc.v1.cri"'
    return Found(
        "warning",
        f"pods on {node.name} may be killed at any time: the kubelet uses the cgroup driver systemd, "
        "and containerd cgroupfs",
        (
            f"outside the cgroup of its pod: {excerpt(stray)}",
            f"set SystemdCgroup = true below [plugins.{plugin}.containerd.runtimes.runc.options] in"
            f" {config.path if config is not None else '/etc/containerd/config.toml'}",
            "then drain the node, and restart containerd and the kubelet: one node at a time",
        ),
    )
